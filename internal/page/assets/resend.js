// The dialog that sends a record again, to its own topic or to another.

import { dialog, field, form } from "./actions.js";
import { get } from "./api.js";
import { el, select } from "./dom.js";
import { envelope } from "./envelope.js";
import { produce } from "./produce.js";

/** @param {string} source the record's topic @param {KafkaRecord} record not truncated */
export async function resendDialog(source, record) {
  /** @type {{topics: TopicSummary[]}} */
  const { topics } = await get("topics");
  const topic = select("Topic", Object.fromEntries(topics.filter((t) => !t.internal).map((t) => [t.name, t.name])));
  Object.assign(topic, { name: "topic", required: true, value: source });
  const partition = el("input", { type: "number", name: "partition", min: "0", placeholder: "by key" });
  // The producer may have used another partitioner, so the record keeps its partition in its topic.
  const suggestPartition = () => { partition.value = topic.value === source ? String(record.partition) : ""; };
  topic.onchange = suggestPartition;
  suggestPartition();

  const note = el("p", "muted", "The key, value and headers keep their exact bytes, whatever the topic's schema. The timestamp is new.");
  const fields = [note, field("Topic", topic), field("Partition", partition)];
  dialog(`Resend ${source}-${record.partition}, offset ${record.offset}`, form("Send", fields, () => produce(topic.value, {
    ...envelope(record, { key: true, value: true }),
    partition: partition.value ? partition.valueAsNumber : undefined,
  })));
  topic.focus();
}
