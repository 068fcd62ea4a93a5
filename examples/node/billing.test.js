import { test } from "node:test";
import { startBilling } from "./billing.js";
import { start } from "./fakekafka.js";

test("writes an invoice", async (t) => {
  const kafka = await start("-topic", "orders,invoices");
  let stopBilling = async () => {};
  t.after(() => kafka.endTest(stopBilling).finally(kafka.stop)); // the clients need the broker to disconnect
  stopBilling = await startBilling(kafka.brokers);

  await kafka.post("topics/orders/records", { records: [{ key: "ada", value: "12.50" }] });

  await kafka.post("topics/invoices/wait/matches?timeout=60s", {
    records: [{ key: "ada", value: "due: 12.50" }],
  });
  await kafka.get("groups/billing/wait/lag?max=0&timeout=60s");
});
