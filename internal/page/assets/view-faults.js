// Fault rules and the clock.

import { action, field, form } from "./actions.js";
import { get, path, post, request } from "./api.js";
import { fastForward } from "./clock.js";
import { card, el, empty, render, select, table } from "./dom.js";
import { dateTime, number } from "./format.js";

/** @type {Record<string, string>} */
const actions = { fail: "Fail", delay: "Delay", drop: "Drop the request", lose_reply: "Lose the response" };
/** @type {Record<string, string>} The form does not offer the actions that only tests need. */
const allActions = { ...actions, fail_reply: "Handle, then fail", hold: "Hold the request", hold_reply: "Hold the response" };

/**
 * Gives a menu new options, and keeps its choice if that is among them.
 * @param {HTMLSelectElement} menu @param {string[]} options @param {string} fallback
 */
function offer(menu, options, fallback) {
  const chosen = [menu.value, fallback].find((option) => options.includes(option));
  menu.replaceChildren(...options.toSorted().map((option) => new Option(option)));
  if (chosen) menu.value = chosen;
}

function faultForm() {
  const api = el("select", { name: "api", required: true });
  const kind = select("Action", actions);
  const error = el("select", { name: "error" });
  const delay = el("input", { value: "500ms", size: 8 });
  const [topic, group, client] = ["topic", "group", "client"].map((name) => el("input", { name, placeholder: "any", size: 8 }));
  const times = el("input", { type: "number", min: "1", value: "1", placeholder: "always" });
  const errorField = field("Error", error);
  const delayField = field("Delay", delay);
  const showFields = () => {
    errorField.hidden = kind.value !== "fail";
    delayField.hidden = kind.value !== "delay";
  };
  kind.onchange = showFields;
  showFields();
  const fields = [field("Request", api), field("Action", kind), errorField, delayField,
    field("Topic", topic), field("Group", group), field("Client", client), field("Times", times)];
  const node = form("Add", fields, () => post("faults", {
    api: api.value, action: kind.value, topic: topic.value, group: group.value, client: client.value,
    error: errorField.hidden ? undefined : error.value,
    delay: delayField.hidden ? undefined : delay.value,
    times: times.value ? times.valueAsNumber : undefined,
  }));
  /** @param {Record<string, string[]>} errors those that Kafka can return, by request */
  const suggest = (errors) => {
    offer(api, Object.keys(errors), "Produce");
    const offerErrors = () => offer(error, errors[api.value], "NOT_LEADER_OR_FOLLOWER");
    api.onchange = offerErrors;
    offerErrors();
  };
  return { node, suggest };
}

const newFault = faultForm(); // it keeps its input in other views and across restarts

/** @param {FaultRule} rule */
function scope({ topic, partition, group, client, broker }) {
  return Object.entries({ topic, partition, group, client, broker }).filter(([, value]) => value !== undefined)
    .map((pair) => pair.join(" ")).join(", ") || "all requests";
}

/** @returns {View} */
export function faultsView() {
  const list = table(["Request", "Action", "Applies to", ">Triggered", ""], (/** @type {Fault} */ { id, rule, count }) => [
    rule.api ?? `Step ${rule.step}`, el("span", {}, allActions[rule.action], " ", el("code", {}, rule.error ?? rule.delay ?? "")), scope(rule),
    number(count) + (rule.times ? ` of ${number(rule.times)}` : ""),
    el("div", "row", action("Remove", `fault ${id}`, () => request("DELETE", path`faults/${id}?for=page`))),
  ], empty("No faults", "Add a fault to see how your application handles errors, delays and lost connections."));
  const now = el("span", "muted");
  const duration = el("input", { name: "duration", value: "1m", required: true });
  const clock = form("Fast-forward", [field("Duration, such as 46s or 24h", duration)], () => fastForward(duration.value));
  let hasSuggestions = false;
  return {
    node: el("div", "stack", el("h1", {}, "Faults"), el("div", "card", list.node), card("Add a fault", [], newFault.node), card("Broker clock", [now], clock)),
    async update(cluster) {
      if (!hasSuggestions) newFault.suggest(await get("page/requests"));
      hasSuggestions = true;
      /** @type {{faults: Fault[]}} */
      const { faults } = await get("faults");
      list.update(faults);
      render(now, dateTime(cluster.now).slice(0, -4));
    },
  };
}
