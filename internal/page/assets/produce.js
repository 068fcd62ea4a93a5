// The form that produces a record.

import { field, form, toast } from "./actions.js";
import { path, post } from "./api.js";
import { el, select } from "./dom.js";

/** @param {string} text one "name: value" per line */
function parseHeaders(text) {
  return text.split("\n").filter((line) => line.trim()).map((line) => {
    const colon = line.indexOf(":");
    if (colon < 0) throw new Error(`Write the header "${line}" as name: value.`);
    return { key: line.slice(0, colon).trim(), value: line.slice(colon + 1).trim() };
  });
}

/**
 * Produces one record, and says where it is.
 * @param {string} topic @param {object} record
 */
export async function produce(topic, record) {
  /** @type {{place: {partition: number, offset: number}, bypassed: boolean}} */
  const { place, bypassed } = await (await post(path`topics/${topic}/records?for=page`, { records: [record] })).json();
  const text = `Produced to ${topic}, partition ${place.partition}, offset ${place.offset}`;
  if (bypassed) toast(`${text}\nThe page bypasses faults and stopped brokers. A client's request could have failed.`, "warn");
  else toast(text);
}

/** @type {Map<string, ReturnType<typeof newForm>>} */
const forms = new Map();

/**
 * Returns a topic's form, and the note in it that says how the record is encoded. The form outlasts
 * views and restarts, so that a draft remains and the next record can be an edit of the last.
 * @param {string} topic
 */
export function produceForm(topic) {
  const kept = forms.get(topic) ?? newForm(topic);
  forms.set(topic, kept);
  return kept;
}

/** @param {string} topic */
function newForm(topic) {
  const note = el("div", "muted");
  const key = el("input", { name: "key", placeholder: "null", size: 36 });
  const partition = el("input", { type: "number", name: "partition", min: "0", placeholder: "by key" });
  const kind = select("Value type", { text: "Text or JSON", base64: "Base64", tombstone: "Null (tombstone)" });
  const value = el("textarea", { name: "value", rows: 7, spellcheck: false });
  const headers = el("textarea", { name: "headers", rows: 2, placeholder: "name: value", spellcheck: false });
  kind.onchange = () => { value.disabled = kind.value === "tombstone"; };
  const fields = [field("Key", key), field("Partition", partition), field("Value type", kind), field("Value", value), field("Headers, one per line", headers), note];
  const node = form("Send", fields, () => produce(topic, {
    key: key.value || null,
    [kind.value === "base64" ? "value_base64" : "value"]: value.disabled ? null : value.value,
    partition: partition.value ? partition.valueAsNumber : undefined,
    headers: parseHeaders(headers.value),
  }));
  return { node, note };
}
