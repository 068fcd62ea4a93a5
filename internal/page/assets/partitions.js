// The partitions of a topic, and the dialog that adds more.

import { dialog, field, form, toast } from "./actions.js";
import { path, post } from "./api.js";
import { badge, card, el, table } from "./dom.js";
import { bytes, count, number } from "./format.js";

function partitionsTable() {
  return table(["Partition", ">Leader", ">Start offset", ">End offset", ">Records", ">Size"], (/** @type {Partition} */ p) => [
    el("span", {}, `${p.partition} `, p.stable_offset < p.end_offset && badge(`open transaction at offset ${number(p.stable_offset)}`, "warn")),
    p.leader < 0 ? badge("none", "bad") : String(p.leader), number(p.start_offset), number(p.end_offset), number(p.records), bytes(p.bytes),
  ], el("div"), 12);
}

/** @param {Topic} topic */
function addDialog({ name, partition_count: current }) {
  const total = el("input", { type: "number", name: "count", required: true, value: String(current + 1) });
  const note = el("p", "muted",
    `The topic has ${count(current, "partition")}. With more, new records of a key may go to another partition. You cannot undo this.`);
  dialog(`Add partitions to ${name}`, form("Add", [note, field("New total", total)], async () => {
    const wanted = total.valueAsNumber;
    // Kafka rejects the current total, but the route accepts it.
    if (wanted === current) throw new Error(`The topic already has ${count(current, "partition")}.`);
    await post(path`topics/${name}/partitions`, { count: wanted });
    toast(`Topic ${name} has ${count(wanted, "partition")}`);
  }));
  total.select();
}

export function partitionsCard() {
  const list = partitionsTable();
  const add = el("button", { title: "Add partitions", hidden: true }, "Add partitions…");
  return {
    node: card("Partitions", [add], list.node),
    /** @param {Topic} topic */
    update(topic) {
      list.update(topic.partitions);
      add.hidden = topic.internal;
      add.onclick = () => addDialog(topic);
    },
  };
}
