package billing;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

class Worker {
  static void run(String bootstrap, BooleanSupplier stopped) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", bootstrap,
        "group.id", "billing", "auto.offset.reset", "earliest", "enable.auto.commit", false);
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      consumer.subscribe(List.of("orders"));
      while (!stopped.getAsBoolean()) {
        for (var order : consumer.poll(Duration.ofMillis(100))) {
          producer.send(new ProducerRecord<>("invoices", order.key(), "due: " + order.value())).get();
        }
        consumer.commitSync();
      }
    }
  }
}
