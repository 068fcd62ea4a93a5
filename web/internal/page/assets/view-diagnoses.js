// Likely mistakes that the broker has noticed in its clients.

import { get, path } from "./api.js";
import { badge, el, empty, table } from "./dom.js";

/** @returns {View} */
export function diagnosesView() {
  const list = table(["Kind", "Diagnosis", "Group"], (/** @type {Diagnosis} */ d) => [
    badge(d.kind, "warn"), d.message, !!d.group && el("a", { href: path`#/rebalances?name=${d.group}` }, d.group),
  ], empty("No problems found", "Likely mistakes appear here, such as a misspelled topic, a member without partitions or an oversized record."));
  return {
    node: el("div", "stack", el("h1", {}, "Diagnoses"), el("div", "card", list.node)),
    async update() {
      /** @type {{diagnoses: Diagnosis[]}} */
      const { diagnoses } = await get("diagnoses");
      list.update(diagnoses);
    },
  };
}
