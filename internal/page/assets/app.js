// Entry point of the live page: routing, the header and the token prompt.

import { field, form, message, toast } from "./actions.js";
import { ApiError, get, setToken } from "./api.js";
import { byId, card, el, render } from "./dom.js";
import { bytes } from "./format.js";
import { keepFresh } from "./live.js";
import { parseURL } from "./url.js";
import { brokersView } from "./view-brokers.js";
import { diagnosesView } from "./view-diagnoses.js";
import { faultsView } from "./view-faults.js";
import { groupView, groupsView } from "./view-groups.js";
import { rebalancesView } from "./view-rebalances.js";
import { subjectView, subjectsView } from "./view-schemas.js";
import { sessionsView } from "./view-sessions.js";
import { timelineView } from "./view-timeline.js";
import { topicView } from "./view-topic.js";
import { topicsView } from "./view-topics.js";

/** @type {Record<string, (name: string, signal: AbortSignal) => View>} */
const views = {
  rebalances: rebalancesView,
  groups: (name) => (name ? groupView(name) : groupsView()),
  topics: (name, signal) => (name ? topicView(name, signal) : topicsView()),
  schemas: (name) => (name ? subjectView(name) : subjectsView()),
  brokers: brokersView,
  sessions: sessionsView,
  faults: faultsView,
  timeline: timelineView,
  diagnoses: diagnosesView,
};

let current = new AbortController();
let startedAt = ""; // of the cluster that the view shows

/** @param {boolean} keepsForm leaves an open dialog in place, unless it confirms an action of the old view */
function route(keepsForm = false) {
  const token = new URLSearchParams(location.hash.slice(1)).get("token");
  if (token) {
    setToken(token);
    history.replaceState(null, "", "#/rebalances");
  }
  const { section: requested, params } = parseURL();
  const section = Object.hasOwn(views, requested) ? requested : "rebalances";
  for (const link of document.querySelectorAll("nav a")) {
    link.ariaCurrent = link.getAttribute("href") === `#/${section}` ? "page" : null;
  }
  current.abort();
  current = new AbortController();
  const { signal } = current;
  const view = views[section](params.get("name") ?? "", signal);
  const kept = keepsForm && byId("view").querySelector("dialog form:not(.confirm)")?.closest("dialog");
  for (const node of [...byId("view").children]) {
    if (node !== kept) node.remove();
  }
  byId("view").prepend(view.node);
  keepFresh(() => show(view, signal), signal);
}

/**
 * Updates the view, or shows why that failed. Reports whether to keep updating it.
 * @param {View} view @param {AbortSignal} signal
 */
async function show(view, signal) {
  const error = await load(view).catch((/** @type {unknown} */ e) => e);
  if (signal.aborted) return false;
  const status = error instanceof ApiError ? error.status : undefined;
  byId("status").classList.toggle("offline", status === 0 || status === 401);
  byId("problem").hidden = !error || status === 401;
  render(byId("problem"), error ? message(error) : "");
  // Its topic or group is gone or unknown, so its rows are no longer true.
  if (status !== 0) view.node.hidden = status === 404 || status === 409;
  if (status === 401) askForToken();
  return status !== 401;
}

/** @param {View} view */
async function load(view) {
  /** @type {Cluster} */
  const cluster = await get("cluster?for=page");
  const replaced = startedAt && startedAt !== cluster.started_at;
  startedAt = cluster.started_at;
  if (replaced) {
    toast("The broker was reset or restarted");
    route(true); // a new view has no cursors or IDs of the old cluster
    return;
  }
  render(byId("status"), cluster.brokers[0] + (cluster.brokers.length > 1 ? ` +${cluster.brokers.length - 1}` : ""));
  render(byId("diagnosis-count"), String(cluster.diagnosis_count));
  byId("diagnosis-count").hidden = !cluster.diagnosis_count;
  showMemory(cluster.memory);
  showOutage(cluster);
  await view.update(cluster);
}

/** @param {Cluster} cluster */
function showOutage({ stopped_brokers: stopped, broker_count: total }) {
  let text = stopped.length > 1 ? `Brokers ${stopped.join(", ")} are not running.` : `Broker ${stopped[0]} is not running.`;
  if (stopped.length === total) text = "All brokers are stopped, so clients cannot connect.";
  render(byId("outage"), ...(stopped.length ? [`${text} `, el("a", { href: "#/brokers" }, "See the brokers")] : []));
  byId("outage").hidden = !stopped.length;
}

/** @param {Memory | undefined} memory */
function showMemory(memory) {
  render(byId("memory"), memory ? `${bytes(memory.used_bytes)} of ${bytes(memory.capacity_bytes)}` : "");
  byId("memory").hidden = !memory;
  byId("memory-full").hidden = !memory?.full;
  byId("status").classList.toggle("full", !!memory?.full);
}

function askForToken() {
  const input = el("input", { type: "password", name: "token", required: true, size: 40 });
  render(byId("status"), "locked");
  byId("view").replaceChildren(card("This broker requires a token", [],
    form("Unlock", [field("Token", input)], async () => {
      setToken(input.value.trim());
      await get("cluster");
      route();
    }),
    el("div", "footer", "Use the token in the URL that fakekafka printed at startup, or the one that you configured.")));
}

addEventListener("hashchange", () => route());
route();
