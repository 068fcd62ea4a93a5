package shipping;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;

/**
 * Forwards each order in the topic "in" to the topic "out".
 *
 * <p>Bug: the listener ignores the future that send returns, so the container can commit an order
 * that is not yet written. With --fixed, the listener waits, and a failed order is never skipped.
 */
@SpringBootApplication
public class Shipping {
  private final KafkaTemplate<String, String> template;
  private final boolean fixed;

  Shipping(KafkaTemplate<String, String> template, ApplicationArguments arguments) {
    this.template = template;
    this.fixed = arguments.containsOption("fixed");
  }

  public static void main(String[] args) {
    SpringApplication.run(Shipping.class, args);
  }

  @KafkaListener(topics = "in", groupId = "shipping")
  void forward(ConsumerRecord<String, String> order) {
    var sent = template.send("out", order.key(), order.value());
    if (fixed) {
      sent.join();
    }
  }

  /** Replaces the default handler, which logs and skips a record after ten attempts. */
  @Bean
  @ConditionalOnProperty("fixed")
  static DefaultErrorHandler errorHandler() {
    return new DefaultErrorHandler(new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS));
  }
}
