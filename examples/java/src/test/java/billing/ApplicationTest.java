package billing;

import static org.junit.jupiter.api.Assertions.assertEquals;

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

  @Test
  void writesAnInvoice() throws Exception {
    kafka.post("topics/orders/records", """
        {"records": [{"key": "ada", "value": "12.50"}]}""");

    var invoices = kafka.get("topics/invoices/wait/records?count=1&timeout=60s");
    assertEquals("due: 12.50", invoices.at("/records/0/value").asString());
    kafka.get("groups/billing/wait/lag?max=0&timeout=60s");
  }
}
