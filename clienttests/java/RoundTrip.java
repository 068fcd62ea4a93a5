import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Takes a topic, then configurations as KEY=VALUE arguments, each ended by "--". Produces and consumes a record with each. */
public final class RoundTrip {
    private RoundTrip() {}

    public static void main(String[] args) throws Exception {
        Properties config = new Properties();
        for (int i = 1; i < args.length; i++) {
            if (args[i].equals("--")) {
                run(config, args[0]);
                config = new Properties();
            } else {
                String[] pair = args[i].split("=", 2);
                config.put(pair[0], pair[1]);
            }
        }
    }

    private static void run(Properties config, String topic) throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
             KafkaConsumer<String, String> consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            producer.send(new ProducerRecord<>(topic, "hello")).get();
            consumer.subscribe(List.of(topic));
            if (consumer.poll(Duration.ofSeconds(60)).isEmpty()) {
                throw new IllegalStateException("no record");
            }
            consumer.commitSync();
        }
    }
}
