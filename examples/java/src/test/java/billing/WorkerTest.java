package billing;

import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class WorkerTest {
  @AutoClose final FakeKafka kafka = FakeKafka.start("-topic", "orders,invoices");

  @Test
  void writesAnInvoice() throws Exception {
    var stopped = new AtomicBoolean();
    var worker = new FutureTask<>(() -> {
      Worker.run(kafka.bootstrap(), stopped::get);
      return null;
    });
    new Thread(worker).start();
    try {
      kafka.post("topics/orders/records", """
          {"records": [{"key": "ada", "value": "12.50"}]}""");

      kafka.post("topics/invoices/wait/matches?timeout=60s", """
          {"records": [{"key": "ada", "value": "due: 12.50"}]}""");
      kafka.get("groups/billing/wait/lag?max=0&timeout=60s");
    } finally {
      stopped.set(true);
      worker.get(); // throws the worker's exception, if any
    }
  }
}
