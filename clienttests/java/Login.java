import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;

/** Reads one producer configuration per line, as tab-separated KEY=VALUE. Sends a record with each and prints "ok" or the error. */
public final class Login {
    private Login() {}

    public static void main(String[] args) throws Exception {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            Properties config = new Properties();
            for (String setting : line.split("\t")) {
                String[] pair = setting.split("=", 2);
                config.put(pair[0], pair[1]);
            }
            System.out.println(send(config, args[0]));
        }
    }

    private static String send(Properties config, String topic) throws InterruptedException {
        boolean transactional = config.containsKey("transactional.id");
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            if (transactional) {
                producer.initTransactions();
                producer.beginTransaction();
            }
            producer.send(new ProducerRecord<>(topic, "hello")).get();
            if (transactional) {
                producer.commitTransaction();
            }
            return "ok";
        } catch (ExecutionException | KafkaException e) {
            return (e + ": " + e.getCause()).replace('\n', ' ');
        }
    }
}
