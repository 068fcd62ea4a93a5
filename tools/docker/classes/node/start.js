// Starts an image with the Kafka class of Testcontainers. It prints the container's ID and its
// bootstrap address, and removes the container when standard input ends. With a key store, it adds a
// listener with TLS and SCRAM, and prints that address too.
//
//   node start.js [KEY_STORE] IMAGE LABEL
import { readFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { KafkaContainer } from "@testcontainers/kafka";
import { Wait } from "testcontainers";

const [label, image, keyStore] = process.argv.slice(2).reverse();
const container = new KafkaContainer(image).withLabels({ [label]: "" });
container.withWaitStrategy(Wait.forListeningPorts()); // without one, 12.2.0 does not wait for the broker
const ports = [9093];
if (keyStore) {
  ports.push(9096);
  container.withSaslSslListener({
    port: 9096,
    sasl: { mechanism: "SCRAM-SHA-512", user: { name: "app", password: "example" } },
    keystore: { content: readFileSync(keyStore), passphrase: "secret" },
  });
}
const started = await container.start();
console.log(started.getId(), ...ports.map((port) => `${started.getHost()}:${started.getMappedPort(port)}`));
await text(process.stdin);
await started.stop();
