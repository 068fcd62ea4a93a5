// The brokers, with the buttons that stop and start them.

import { action, confirmDialog } from "./actions.js";
import { get, path, post } from "./api.js";
import { badge, el, table } from "./dom.js";
import { number } from "./format.js";

/** @param {number} id */
function stopButton(id) {
  const onclick = () => {
    const kill = el("input", { type: "checkbox", name: "kill" });
    confirmDialog("Stop broker", String(id), "This closes its connections. Its partitions move to other replicas, or have no leader until it starts again.",
      () => post(path`brokers/${id}/stop`, { kill: kill.checked }), el("label", "inline", kill, "Crash, without a controlled shutdown"));
  };
  return el("button", { title: `Stop broker ${id}…`, onclick }, "Stop…");
}

/** @returns {View} */
export function brokersView() {
  const list = table(["Broker", "State", "Address", "Rack", ">Partitions led", ""], (/** @type {Broker} */ b) => [
    String(b.id), b.running ? badge("Running", "good") : badge("Stopped", "bad"), el("code", {}, b.address), b.rack || el("span", "muted", "none"),
    number(b.leader_count),
    el("div", "row", b.running ? stopButton(b.id) : action("Start", `broker ${b.id}`, () => post(path`brokers/${b.id}/start`))),
  ], el("div"));
  return {
    node: el("div", "stack", el("h1", {}, "Brokers"), el("div", "card", list.node)),
    async update() {
      /** @type {{brokers: Broker[]}} */
      const { brokers } = await get("brokers");
      list.update(brokers);
    },
  };
}
