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

/** @param {string} topic @param {HTMLElement} note says how the record is encoded */
export function produceForm(topic, note) {
  const key = el("input", { name: "key", placeholder: "null", size: 36 });
  const partition = el("input", { type: "number", min: "0", placeholder: "by key" });
  const kind = select("Value type", { text: "Text or JSON", base64: "Base64", tombstone: "Null (tombstone)" });
  const value = el("textarea", { name: "value", rows: 7, spellcheck: false });
  const headers = el("textarea", { name: "headers", rows: 2, placeholder: "name: value", spellcheck: false });
  kind.onchange = () => { value.disabled = kind.value === "tombstone"; };
  const fields = [field("Key", key), field("Partition", partition), field("Value type", kind), field("Value", value), field("Headers, one per line", headers), note];
  return form("Send", fields, async () => {
    await post(path`topics/${topic}/records`, { records: [{
      key: key.value || null,
      [kind.value === "base64" ? "value_base64" : "value"]: value.disabled ? null : value.value,
      partition: partition.value ? partition.valueAsNumber : undefined,
      headers: parseHeaders(headers.value),
    }] });
    toast("Record produced");
  });
}
