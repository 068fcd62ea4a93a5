import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * A share consumer that acknowledges each record with the type that its value names. It accepts a
 * renewed record when it sees it again. It prints "VALUE/DELIVERY_COUNT" for each record, and exits
 * after COUNT of them.
 *
 * <pre>ShareWorker TOPIC COUNT KEY=VALUE...</pre>
 */
public final class ShareWorker {
    public static void main(String[] args) {
        Map<String, Object> conf = new HashMap<>();
        for (String setting : List.of(args).subList(2, args.length)) {
            String[] parts = setting.split("=", 2);
            conf.put(parts[0], parts[1]);
        }
        try (var consumer = new KafkaShareConsumer<>(conf, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(args[0]));
            boolean renewed = false;
            for (int left = Integer.parseInt(args[1]); left > 0; ) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
                    System.out.println(record.value() + "/" + record.deliveryCount().orElseThrow());
                    AcknowledgeType type = AcknowledgeType.valueOf(record.value());
                    consumer.acknowledge(record, type == AcknowledgeType.RENEW && renewed ? AcknowledgeType.ACCEPT : type);
                    renewed |= type == AcknowledgeType.RENEW;
                    left--;
                }
                consumer.commitSync().values().forEach(error -> error.ifPresent(e -> {
                    throw e;
                }));
            }
        }
    }
}
