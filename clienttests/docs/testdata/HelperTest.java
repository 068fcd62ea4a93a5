package billing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import tools.jackson.databind.JsonNode;

/** Tests the parts of the helper that the tests of java.md do not reach. */
class HelperTest {
  @AutoClose final FakeKafka kafka =
      FakeKafka.start("-topic", "orders:2", "-brokers", "2", "-http-token", "secret");

  @Test
  void stopsCrashesAndRestartsAnInstance() throws Exception {
    var name = "eu/a +?";
    kafka.post("groups/billing/lockstep", "{}");
    var a = kafka.instance(name);
    try (var first = run(a); var second = run(a)) {
      kafka.get("groups/billing/wait/stable?members=2&timeout=60s");
      assertEquals(name, members().get(0).get("client_id").asString());

      assertThrows(IOException.class, () -> a.stop(() -> {
        first.stop();
        assertEquals(2, members().size(), "the stop defers the leave");
        throw new IOException("close failed");
      }));
      assertEquals(1, members().size(), "the stop has ended");
      kafka.get("groups/billing/wait/stable?members=1&timeout=60s");

      a.crash();
      second.stop();
    }
    assertEquals(1, members().size(), "a crashed consumer cannot leave");
    assertNotEquals(a.bootstrap(), kafka.instance(name).bootstrap());
    assertEquals(0, members().size());

    checksFaultsAndHolds();
  }

  private void checksFaultsAndHolds() throws Exception {
    var drop = "{\"api\": \"Produce\", \"action\": \"drop\"}";
    kafka.post("faults", drop);
    fails("never acted", kafka::endTest);
    kafka.endTest(); // each fault fails one test
    for (var i = 0; i < 2; i++) {
      kafka.post("faults", drop);
      fails("\"optional\": true", () -> kafka.post("reset", "{}"));
    }
    kafka.post("faults", drop.replace("}", ", \"optional\": true}"));
    kafka.endTest();

    var hold = kafka.post("faults", "{\"api\": \"JoinGroup\", \"action\": \"hold\"}").get("id");
    var service = run(kafka.instance("held"));
    kafka.get("faults/" + hold + "/wait/held?timeout=60s");
    fails("still holds", () -> kafka.endTest(service));
    assertFalse(service.isActive());
  }

  private static void fails(String text, Executable call) {
    var message = assertThrows(AssertionError.class, call).getMessage();
    assertTrue(message.contains(text), message);
  }

  private JsonNode members() throws Exception {
    return kafka.get("groups/billing").get("members");
  }

  private static ConfigurableApplicationContext run(FakeKafka.Instance instance) {
    return SpringApplication.run(Application.class, "--spring.kafka.bootstrap-servers=" + instance.bootstrap());
  }
}
