// The most recent events of all groups and of the cluster.

import { get, path } from "./api.js";
import { badge, el, empty, passes, select, table } from "./dom.js";
import { elapsed, partitions } from "./format.js";
import { keptInURL } from "./url.js";

// The limit applies to commits and to other events separately, as the API's parameter `last` does.
const maxEvents = 5000;
const commitKinds = ["committed", "offsets pending", "transaction"];

/** @param {TimelineEvent[]} events newest first */
function newest(events) {
  let commits = 0;
  let others = 0;
  return events.filter((e) => (commitKinds.includes(e.kind) ? ++commits : ++others) <= maxEvents);
}

/** @type {Record<string, "good" | "warn" | "bad">} */
const tones = {
  joined: "good", assigned: "good", stable: "good", rebalance: "warn", epoch: "warn", left: "warn",
  fault: "bad", paused: "bad", evicted: "bad", expired: "bad", fenced: "bad", refused: "bad",
};

/** @param {TimelineEvent} e */
function details(e) {
  return [partitions(e.partitions), e.offset !== undefined && `offset ${e.offset}`, e.cause].filter(Boolean).join(" · ");
}

/** @returns {View} */
export function timelineView() {
  /** @type {TimelineEvent[]} */
  let events = [];
  let next = 0;
  let startedAt = "";
  const show = () => {
    const shown = events.filter((e) => kinds.value === "all" || e.kind !== "committed");
    list.update(filter.value ? shown.filter((e) => passes(filter, `${e.group} ${e.client_id} ${e.kind} ${details(e)}`)) : shown);
  };
  const filter = keptInURL("filter", el("input", { type: "search", className: "push", placeholder: "Filter events", ariaLabel: "Filter events", oninput: show }));
  const kinds = keptInURL("events", select("Commits", { changes: "Without commits", all: "With commits" }));
  kinds.onchange = show;
  const list = table([">Time", "Group", "Client", "Event", "Details"], (/** @type {TimelineEvent} */ e) => [
    el("span", "muted", elapsed(Date.parse(e.at) - Date.parse(startedAt))), e.group, e.client_id, badge(e.kind, tones[e.kind]), details(e),
  ], empty("No events", "Joins, assignments, commits and faults appear here as they happen."));
  return {
    node: el("div", "stack", el("div", "row", el("h1", {}, "Timeline"), filter, kinds), el("div", "card", list.node)),
    async update(cluster) {
      startedAt = cluster.started_at;
      /** @type {{events: TimelineEvent[], next: number}} */
      const page = await get(path`timeline?from=${next}&last=${maxEvents}`);
      next = page.next;
      events = newest([...page.events.reverse(), ...events]);
      show();
    },
  };
}
