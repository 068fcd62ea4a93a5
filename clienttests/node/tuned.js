// Reads "orders" in the group "billing" with kafkajs, and commits.
//
//   KAFKA_BOOTSTRAP_SERVERS=ADDR tuned.js SETTINGS
//
// SETTINGS is a JSON object with fromBeginning and the consumer's options.
const { Kafka, logLevel } = require('kafkajs')

async function consume({ fromBeginning, ...options }) {
  const kafka = new Kafka({ brokers: [process.env.KAFKA_BOOTSTRAP_SERVERS], logLevel: logLevel.ERROR })
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100, ...options })
  await consumer.connect()
  await consumer.subscribe({ topics: ['orders'], fromBeginning })
  await consumer.run({ eachMessage: async () => {} })
}

consume(JSON.parse(process.argv[2])).catch(err => { console.error(err); process.exit(1) })
