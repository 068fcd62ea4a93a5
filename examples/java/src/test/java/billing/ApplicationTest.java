package billing;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest
class ApplicationTest {
  static final FakeKafka kafka = FakeKafka.start("-topic", "orders,invoices");

  @DynamicPropertySource
  static void connect(DynamicPropertyRegistry properties) {
    properties.add("spring.kafka.bootstrap-servers", kafka::bootstrap);
  }

  @AfterEach
  void end() throws Exception {
    kafka.endTest();
  }

  @Test
  void writesAnInvoice() throws Exception {
    kafka.post("topics/orders/records", """
        {"records": [{"key": "ada", "value": "12.50"}]}""");

    kafka.post("topics/invoices/wait/matches?timeout=60s", """
        {"records": [{"key": "ada", "value": "due: 12.50"}]}""");
    kafka.get("groups/billing/wait/lag?max=0&timeout=60s");
  }
}
