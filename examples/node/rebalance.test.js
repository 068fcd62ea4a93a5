import { test } from "node:test";
import { startBilling } from "./billing.js";
import { start } from "./fakekafka.js";

test("hands its partitions over", async (t) => {
  const kafka = await start("-topic", "orders:4,invoices");
  let stopA = async () => {};
  let stopB = async () => {};
  t.after(() => kafka.endTest(() => Promise.all([stopA(), stopB()])).finally(kafka.stop));
  await kafka.post("groups/billing/lockstep");
  await kafka.post("groups/billing/expect-members", { members: 2 });
  const a = await kafka.instance("a");
  const b = await kafka.instance("b");
  [stopA, stopB] = await Promise.all([startBilling(a.brokers), startBilling(b.brokers)]);
  await kafka.get("groups/billing/wait/stable?members=2&timeout=60s");

  await a.stop(stopA);

  await kafka.get("groups/billing/check/left?member=a");
  await kafka.post("groups/billing/wait/assignment?timeout=60s", {
    assignment: { b: { orders: [0, 1, 2, 3] } },
  });
});
