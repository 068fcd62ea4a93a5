package billing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

class ScaleInTest {
  @AutoClose final FakeKafka kafka = FakeKafka.start("-topic", "orders:9,invoices");
  final List<ConfigurableApplicationContext> services = new ArrayList<>();

  @Test
  void rebalancesOnce() throws Exception {
    kafka.post("groups/billing/lockstep", "{}");
    var a = kafka.instance("a");
    for (var instance : List.of(a, kafka.instance("b"), kafka.instance("c"))) {
      services.add(SpringApplication.run(Application.class, "--spring.kafka.listener.concurrency=3",
          "--spring.kafka.bootstrap-servers=" + instance.bootstrap()));
    }
    kafka.get("groups/billing/wait/stable?members=9&timeout=60s");
    var epoch = kafka.get("groups/billing").get("epoch").asInt();

    a.stop(services.get(0));

    kafka.get("groups/billing/wait/stable?members=6&timeout=60s");
    assertEquals(epoch + 1, kafka.get("groups/billing").get("epoch").asInt());
    // The range assignor gives the three extra partitions to the first three members.
    kafka.post("groups/billing/check/assignment", """
        {"assignment": {"b": {"orders": [0, 1, 2, 3, 4, 5]}, "c": {"orders": [6, 7, 8]}}}""");
  }

  @AfterEach
  void stop() throws Exception {
    kafka.endTest(services.toArray(AutoCloseable[]::new));
  }
}
