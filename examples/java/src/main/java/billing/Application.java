package billing;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

@SpringBootApplication
class Application {
  private final KafkaTemplate<String, String> template;

  Application(KafkaTemplate<String, String> template) {
    this.template = template;
  }

  @KafkaListener(topics = "orders", groupId = "billing", properties = "auto.offset.reset=earliest")
  void bill(ConsumerRecord<String, String> order) {
    template.send("invoices", order.key(), "due: " + order.value()).join();
  }
}
