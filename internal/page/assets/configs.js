// The configs of a topic, and the dialog that edits one.

import { dialog, field, form, toast } from "./actions.js";
import { path, post } from "./api.js";
import { badge, card, el, empty, render, select, table } from "./dom.js";

/** @param {string} text */
function configValue(text) {
  return text ? el("code", {}, text) : el("em", "muted", "empty");
}

/** @param {string} topic @param {TopicConfig[]} configs @param {string} selected a config's name */
function editDialog(topic, configs, selected) {
  const picker = select("Config", Object.fromEntries(configs.map((c) => [c.name, c.name])));
  Object.assign(picker, { name: "config", value: selected });
  const value = el("input", { name: "value", size: 24, spellcheck: false, autocomplete: "off" });
  const reset = el("input", { type: "checkbox", name: "reset" });
  const fallback = el("span");
  const resetField = el("label", "inline wide", reset, "Reset to the default:", fallback);
  const showSelected = () => {
    const config = configs[picker.selectedIndex];
    value.value = config.value;
    value.disabled = reset.checked = false;
    resetField.hidden = config.source !== "topic";
    render(fallback, configValue(config.default));
  };
  picker.onchange = showSelected;
  reset.onchange = () => { value.disabled = reset.checked; };
  showSelected();

  dialog(`Edit a config of ${topic}`, form("Save", [field("Config", picker), field("Value", value), resetField], async () => {
    const change = { name: picker.value, value: reset.checked ? null : value.value };
    await post(path`topics/${topic}/configs`, change);
    toast(`${change.value === null ? "Reset" : "Set"} ${change.name}`);
  }));
  value.select();
}

/** @param {string} topic */
export function configsCard(topic) {
  /** @type {TopicConfig[]} */
  let configs = [];
  let editable = false;
  // A row's button outlives a refresh, so it passes only the name; see render in dom.js.
  const edit = (/** @type {string} */ name) => editDialog(topic, configs, name);
  const list = table(["Name", "Value", "Source", "Overrides", ""], (/** @type {TopicConfig} */ c) => [
    el("code", {}, c.name), configValue(c.value), badge(c.source, c.source === "default" ? "muted" : "good"),
    c.source === "topic" && configValue(c.default),
    editable && el("div", "row", el("button", { title: `Edit ${c.name}`, onclick: () => edit(c.name) }, "Edit…")),
  ], empty("Only defaults", "Neither the topic nor the broker sets a config."), 100);
  const show = () => list.update(configs.filter((c) => all.checked || c.source !== "default"));
  const all = el("input", { type: "checkbox", name: "defaults", onchange: show });
  const set = el("button", { title: "Set a config", hidden: true, onclick: () => edit(configs[0].name) }, "Set a config…");
  return {
    node: card("Configs", [el("label", "inline", all, "Show defaults"), set], list.node),
    /** @param {Topic} details @param {TopicConfig[]} latest */
    update(details, latest) {
      configs = latest;
      editable = !details.internal;
      set.hidden = !editable;
      show();
    },
  };
}
