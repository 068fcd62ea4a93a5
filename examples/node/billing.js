import { Kafka, Partitioners } from "kafkajs";

/** Writes an invoice for each order, and returns a function that stops. @param {string[]} brokers */
export async function startBilling(brokers) {
  const kafka = new Kafka({ brokers });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  const consumer = kafka.consumer({ groupId: "billing" });
  await producer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await consumer.run({
    async eachMessage({ message }) {
      const invoice = { key: message.key, value: `due: ${message.value}` };
      await producer.send({ topic: "invoices", messages: [invoice] });
    },
  });
  return async () => {
    await consumer.disconnect();
    await producer.disconnect();
  };
}
