// Tests the parts of the helper that the tests of node.md do not reach.
import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import { Kafka, logLevel } from "kafkajs";
import { start } from "./fakekafka.js";

test("removes a fault, and stops, crashes and restarts an instance", async (t) => {
  // The helper's own Node process must not load what the test preloads, which may print.
  process.env.NODE_OPTIONS = "--import=data:text/javascript,console.log(1)";
  const kafka = await start("-topic", "orders:2", "-brokers", "2", "-http-token", "secret");
  /** @type {import("kafkajs").Consumer[]} */
  const consumers = [];
  t.after(() => Promise.all(consumers.map((c) => c.disconnect())).finally(kafka.stop));

  /** @param {string[]} brokers */
  async function join(brokers) {
    const retry = { retries: 1, restartOnFailure: async () => false }; // to end soon after the crash
    const client = new Kafka({ brokers, retry, logLevel: logLevel.NOTHING });
    const consumer = client.consumer({ groupId: "billing", retry, maxWaitTimeInMs: 100 });
    consumers.push(consumer);
    await consumer.subscribe({ topic: "orders" });
    await consumer.run({ eachMessage: async () => {} });
  }
  const members = async () => (await kafka.get("groups/billing")).members;

  const { id } = await kafka.post("faults", { api: "Produce", action: "drop" });
  await kafka.delete(`faults/${id}`);
  assert.deepEqual((await kafka.get("faults")).faults, []);
  await assert.rejects(kafka.endTest(), /never acted.*"optional": true/s);
  await kafka.endTest(); // each fault fails one test
  for (let i = 0; i < 2; i++) {
    await kafka.post("faults", { api: "Produce", action: "drop" });
    await assert.rejects(kafka.post("reset"), /never acted/);
  }
  await kafka.post("faults", { api: "Produce", action: "drop", optional: true });
  await kafka.endTest();
  await assert.rejects(kafka.delete("topics/unknown"), /topics\/unknown: /);

  const name = "eu/a +ü?";
  const a = await kafka.instance(name);
  assert.equal(a.brokers.length, 2);
  await kafka.post("groups/billing/expect-members", { members: 2 });
  await Promise.all([join(a.brokers), join(a.brokers)]);
  await kafka.get("groups/billing/wait/stable?members=2&timeout=60s");
  assert.equal((await members())[0].client_id, name);

  await kafka.post("groups/billing/lockstep");
  const failingStop = a.stop(async () => {
    await consumers[0].disconnect();
    assert.equal((await members()).length, 2, "the stop defers the leave");
    throw new Error("close failed");
  });
  await assert.rejects(failingStop, /close failed/);
  assert.equal((await members()).length, 1, "the stop has ended");
  await kafka.get("groups/billing/wait/stable?members=1&timeout=60s");

  await a.crash();
  await consumers[1].disconnect();
  assert.equal((await members()).length, 1, "a crashed consumer cannot leave");
  assert.notDeepEqual((await kafka.instance(name)).brokers, a.brokers);
  assert.deepEqual(await members(), []);

  const hold = await kafka.post("faults", { api: "Metadata", action: "hold" });
  const producer = new Kafka({ brokers: kafka.brokers, logLevel: logLevel.NOTHING }).producer();
  const connected = producer.connect().then(() => producer.send({ topic: "orders", messages: [{ value: "v" }] }));
  await kafka.get(`faults/${hold.id}/wait/held?timeout=60s`);
  await assert.rejects(kafka.endTest(() => connected.then(producer.disconnect)), /still holds/);

  process.env.PATH = "";
  await assert.rejects(start("-user", "alice:horse7"), (error) => /ENOENT/.test(`${error}`) && !inspect(error).includes("horse7"));
});
