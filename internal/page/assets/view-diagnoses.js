// Likely mistakes that the broker has noticed in its clients.

import { get, path } from "./api.js";
import { badge, el, empty, render, table } from "./dom.js";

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

const maxBannerLines = 3;

/**
 * Creates the notice that a topic's or a group's view shows about its own diagnoses.
 * @param {(diagnosis: Diagnosis) => boolean} applies
 */
export function diagnosesBanner(applies) {
  const node = el("div", { className: "card notice", hidden: true });
  return {
    node,
    /** @param {Cluster} cluster */
    async update(cluster) {
      /** @type {{diagnoses: Diagnosis[]}} */
      const { diagnoses } = cluster.diagnosis_count ? await get("diagnoses") : { diagnoses: [] };
      const own = diagnoses.filter(applies);
      node.hidden = !own.length;
      render(node, ...own.slice(0, maxBannerLines).map((d) => el("div", {}, badge(d.kind, "warn"), " ", d.message)),
        own.length > maxBannerLines && el("a", { href: "#/diagnoses" }, `${own.length - maxBannerLines} more`));
    },
  };
}
