package billing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

class ScaleInTest {
  @AutoClose final FakeKafka kafka = FakeKafka.start("-topic", "orders:9,invoices");
  final Map<String, ConfigurableApplicationContext> instances = new HashMap<>();

  @Test
  void rebalancesOnce() throws Exception {
    kafka.post("groups/billing/lockstep", "{}");
    for (var name : List.of("a", "b", "c")) {
      var bootstrap = kafka.post("instances/" + name, "{}").get("bootstrap").asString();
      instances.put(name, SpringApplication.run(Application.class,
          "--spring.kafka.bootstrap-servers=" + bootstrap, "--spring.kafka.listener.concurrency=3"));
    }
    kafka.get("groups/billing/wait/stable?members=9&timeout=60s");
    var epoch = kafka.get("groups/billing").get("epoch").asInt();

    kafka.post("instances/a/stopping", "{}");
    instances.remove("a").close();
    kafka.delete("instances/a/stopping");

    kafka.get("groups/billing/wait/stable?members=6&timeout=60s");
    assertEquals(epoch + 1, kafka.get("groups/billing").get("epoch").asInt());
    // The range assignor gives the three extra partitions to the first three members.
    kafka.post("groups/billing/check/assignment", """
        {"assignment": {"b": {"orders": [0, 1, 2, 3, 4, 5]}, "c": {"orders": [6, 7, 8]}}}""");
  }

  @AfterEach
  void stop() {
    instances.values().forEach(ConfigurableApplicationContext::close);
  }
}
