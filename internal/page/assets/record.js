// One record: its cells in a table, its dialog, and its copy as a line of a seed file.

import { button, dialog } from "./actions.js";
import { get, path } from "./api.js";
import { copy } from "./clipboard.js";
import { badge, el } from "./dom.js";
import { envelope } from "./envelope.js";
import { dateTime } from "./format.js";
import { payloadBlock, payloadLine } from "./payload.js";
import { resendDialog } from "./resend.js";

const year10000 = Date.UTC(10000, 0);

/**
 * Returns a record as a line that -load stores with the same bytes.
 * @param {KafkaRecord} r @param {Topic} topic
 */
function seedLine(r, { subjects }) {
  return JSON.stringify({
    partition: r.partition,
    offset: r.offset,
    timestamp: r.timestamp <= 0 ? undefined : r.timestamp < year10000 ? new Date(r.timestamp) : r.timestamp,
    ...envelope(r, { key: !!subjects?.key, value: !!subjects?.value }),
  }) + "\n";
}

/**
 * Reads all of a record that the table shows truncated.
 * @param {string} topic @param {KafkaRecord} preview
 */
async function readWhole(topic, { partition, offset }) {
  /** @type {[RecordPage, Topic]} */
  const [{ records: [record] }, details] = await Promise.all([
    get(path`topics/${topic}/records?partition=${partition}&offset=${offset}&limit=1&decoded=readable&isolation=read_uncommitted`), get(path`topics/${topic}`),
  ]);
  if (record?.offset !== offset) throw new Error("The record has been deleted.");
  return { record, copyLine: () => copy("the record as a JSON line", seedLine(record, details)) };
}

/** @param {KafkaRecord} r @param {"key" | "value"} part @param {string} className */
function partLine(r, part, className) {
  const decoded = r[`${part}_decoded`];
  return decoded ? payloadLine(decoded, undefined, className) : payloadLine(r[part], r[`${part}_base64`], className);
}

/** @param {KafkaRecord} r @param {"key" | "value"} part @param {string} title */
function partBlock(r, part, title) {
  const [decoded, error, base64] = [r[`${part}_decoded`], r[`${part}_decode_error`], r[`${part}_base64`]];
  const stored = payloadBlock(r[part], base64);
  const text = decoded ?? base64 ?? r[part];
  const label = `Copy ${part}${base64 && !decoded ? " as Base64" : ""}`;
  const heading = el("div", "row", el("h2", {}, title), !!decoded && badge(`schema ${r[`${part}_schema_id`]}`),
    !!text && el("button", { className: "small push", title: label, onclick: () => copy(`the ${part}`, text) }, label));
  const warning = r[`${part}_decode_warning`];
  const note = !!warning && el("span", "warn", `Ambiguous: ${warning}`);
  if (!decoded) return [heading, !!error && el("span", "warn", `Not decoded: ${error}`), note, stored];
  return [heading, note, payloadBlock(decoded, undefined), el("details", {}, el("summary", "muted", "Bytes"), stored)];
}

/** @param {string} topic @param {KafkaRecord} preview */
async function recordDialog(topic, preview) {
  const { record: r, copyLine } = await readWhole(topic, preview);
  const resend = button("Resend", "this record…", () => resendDialog(topic, r));
  resend.className = "small";
  dialog(`${topic}-${r.partition}, offset ${r.offset}`, el("div", "stack",
    el("div", "row", el("span", "muted", dateTime(r.timestamp)),
      el("button", { className: "small push", title: "Copy record as a JSON line", onclick: copyLine }, "Copy record"), resend),
    ...partBlock(r, "key", "Key"), ...partBlock(r, "value", "Value"),
    ...r.headers.flatMap((h) => [el("h2", {}, "Header ", el("code", {}, h.key)), payloadBlock(h.value, h.value_base64)])));
}

export const recordHeadings = [">Partition", ">Offset", "Time", "Key", "Value", ""];

/** @param {string} topic @param {KafkaRecord} r */
export function recordCells(topic, r) {
  const target = `record ${r.partition}/${r.offset}`;
  return [
    String(r.partition), String(r.offset), el("span", "muted nowrap", dateTime(r.timestamp)),
    partLine(r, "key", "clip short"), partLine(r, "value", "clip"),
    el("div", "row", !!r.uncommitted && badge(r.uncommitted, "warn"),
      !!(r.key_decode_warning ?? r.value_decode_warning) && badge("length prefix?", "warn"),
      button("Resend", `${target}…`, async () => resendDialog(topic, (await readWhole(topic, r)).record)),
      button("Copy", target, async () => (await readWhole(topic, r)).copyLine()), button("View", target, () => recordDialog(topic, r))),
  ];
}
