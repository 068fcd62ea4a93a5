// Writes an invoice to the topic "out" for each order in the topic "in".
//
// Bug: the handler does not await the send, so the consumer can commit an order whose invoice is not
// yet written. With --fixed, it awaits the send, and an error makes the consumer read the order again.

import { Kafka, Partitioners } from "kafkajs";

const fixed = process.argv.includes("--fixed");
const kafka = new Kafka({ brokers: String(process.env.KAFKA_BOOTSTRAP_SERVERS).split(",") });
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
const consumer = kafka.consumer({ groupId: "invoicing" });

// Without this, a consumer that has given up would leave an idle process behind.
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1));
process.once("SIGTERM", async () => {
  try {
    await consumer.disconnect();
    await producer.disconnect();
  } finally {
    process.exit();
  }
});

await producer.connect();
await consumer.connect();
await consumer.subscribe({ topic: "in", fromBeginning: true });
await consumer.run({
  async eachMessage({ message }) {
    const order = JSON.parse(String(message.value));
    const value = JSON.stringify({ order: order.id, total: order.cents / 100 });
    const sent = producer.send({ topic: "out", messages: [{ key: message.key, value }] });
    if (fixed) {
      await sent;
    } else {
      sent.catch(console.error);
    }
  },
});
