// The list of topics.

import { dialog, field, form } from "./actions.js";
import { get, path, post } from "./api.js";
import { badge, el, empty, passes, table } from "./dom.js";
import { bytes, number } from "./format.js";
import { keptInURL } from "./url.js";

function createDialog() {
  const name = el("input", { name: "name", required: true, size: 40 });
  const partitions = el("input", { type: "number", min: "1", value: "1", required: true });
  const replicas = el("input", { type: "number", name: "replicas", min: "1", placeholder: "default" });
  dialog("New topic", form("Create", [field("Name", name), field("Partitions", partitions), field("Replicas", replicas)],
    () => post("topics", { name: name.value.trim(), partitions: partitions.valueAsNumber, replicas: replicas.value ? replicas.valueAsNumber : undefined })));
}

/** @returns {View} */
export function topicsView() {
  /** @type {TopicSummary[]} */
  let topics = [];
  const show = () => list.update(topics.filter((t) => passes(filter, t.name)).sort((a, b) => Number(a.internal) - Number(b.internal)));
  const filter = keptInURL("filter", el("input", { type: "search", placeholder: "Filter topics", ariaLabel: "Filter topics", oninput: show }));
  const list = table(["Topic", ">Partitions", ">Records", ">Size"], (/** @type {TopicSummary} */ t) => [
    el("span", {}, el("a", { href: path`#/topics?name=${t.name}` }, t.name), " ", t.internal && badge("internal")),
    number(t.partition_count), number(t.records), bytes(t.bytes),
  ], empty("No topics", "Create one here, with the -topic flag, or by producing to it."));
  return {
    node: el("div", "stack",
      el("div", "row", el("h1", {}, "Topics"),
        el("div", "row push", filter, el("button", { className: "primary", title: "New topic", onclick: createDialog }, "New topic"))),
      el("div", "card", list.node)),
    async update() {
      ({ topics } = await get("topics"));
      show();
    },
  };
}
