// Incremental fetch sessions and each client's use of them.

import { action } from "./actions.js";
import { get, path, request } from "./api.js";
import { card, el, empty, render, stats, table } from "./dom.js";
import { dateTime, number, partitions } from "./format.js";

/** @returns {View} */
export function sessionsView() {
  const summary = el("div");
  const sessions = table(["Client", ">Session", ">Broker", ">Epoch", "Partitions", "Last used", ""], (/** @type {Session} */ s) => [
    s.client_id, String(s.id), String(s.broker), number(s.epoch), partitions(s.partitions), el("span", "muted nowrap", dateTime(s.last_used)),
    el("div", "row", action("Evict", `session ${s.id}`, () => request("DELETE", path`sessions/${s.id}`))),
  ], empty("No fetch sessions", "A consumer opens one with its first fetch, if its client library supports them."));
  const clients = table(["Client", ">Full", ">Incremental", ">Session not found", ">Invalid epoch"], (/** @type {ClientFetches} */ c) => [
    c.client_id, ...[c.full, c.incremental, c.not_found, c.invalid_epoch].map(number),
  ], empty("No fetches", "No client has fetched yet."));
  return {
    node: el("div", "stack", el("h1", {}, "Fetch sessions"), summary, card("Open sessions", [], sessions.node), card("Fetches by client", [], clients.node)),
    async update() {
      /** @type {Sessions} */
      const data = await get("sessions");
      render(summary, stats({
        "Sessions": number(data.sessions.length),
        "Cached partitions": number(data.cached_partitions),
        "Evicted by the cache": number(data.evictions),
        "Evicted on request": number(data.forced_evictions),
      }));
      sessions.update(data.sessions);
      clients.update(data.clients);
    },
  };
}
