// One topic: its records, consumers, partitions and configs.

import { confirmButton, dialog, toast } from "./actions.js";
import { get, path, post, request } from "./api.js";
import { Browser } from "./browser.js";
import { configsCard } from "./configs.js";
import { badge, card, el, empty, render, stateBadge, table } from "./dom.js";
import { bytes, count, number, partitions as partitionList } from "./format.js";
import { partitionsCard } from "./partitions.js";
import { produceForm } from "./produce.js";
import { diagnosesBanner } from "./view-diagnoses.js";
import { lagCell } from "./view-groups.js";
import { subjectLink } from "./view-schemas.js";

function consumersTable() {
  return table(["Group", "State", "Protocol", ">Members", ">Lag in this topic"], (/** @type {GroupSummary} */ g) => [
    el("a", { href: path`#/groups?name=${g.id}` }, g.id), stateBadge(g.state), g.protocol, number(g.member_count), lagCell(g.lag),
  ], empty("No consumer groups", "A group appears when it subscribes to this topic or commits an offset in it."), 12);
}

/** @param {string} name @param {AbortSignal} signal @returns {View} */
export function topicView(name, signal) {
  const browser = new Browser(name, signal);
  const { node: produce, note } = produceForm(name);
  const [unreadable, groupsGap] = [el("div", { className: "card notice", hidden: true }), el("div")];
  const summary = el("div", "row");
  const [diagnoses, consumers, partitions, configs] = [diagnosesBanner((d) => d.topic === name), consumersTable(), partitionsCard(), configsCard(name)];
  const compact = confirmButton("Compact topic", name, "This runs the log cleaner, which deletes records whose key has a later record. Offsets do not change.", async () => {
    await post(path`topics/${name}/compact`);
    await browser.restart();
    toast(`Compacted topic ${name}`);
  });
  const actions = el("div", { className: "row push", hidden: true }, compact,
    confirmButton("Empty topic", name, "This deletes all of its records. The topic keeps its configs, and new records continue at the current offsets.", async () => {
      await request("DELETE", path`topics/${name}/records`);
      await browser.restart();
      toast(`Emptied topic ${name}`);
    }),
    confirmButton("Delete topic", name, "This deletes its records, its configs and the offsets that groups have committed in it. A running client may create it again.", async () => {
      await request("DELETE", path`topics/${name}`);
      location.replace("#/topics");
      toast(`Deleted topic ${name}`);
    }),
    el("button", { className: "primary", title: "Produce", onclick: () => dialog(`Produce to ${name}`, produce) }, "Produce"));
  return {
    node: el("div", "stack", el("div", "row", el("h1", {}, name), summary, actions), diagnoses.node, unreadable, browser.node,
      card("Consumers", [], consumers.node, groupsGap), partitions.node, configs.node),
    async update(cluster) {
      /** @type {[Topic, GroupList, {configs: TopicConfig[]}, void]} */
      const [topic, { groups, gap }, settings] = await Promise.all([
        get(path`topics/${name}`), get(path`topics/${name}/groups?for=page`), get(path`topics/${name}/configs`), diagnoses.update(cluster),
      ]);
      const subjects = Object.values(topic.subjects ?? {});
      render(summary, topic.internal && badge("internal"), badge(count(topic.records, "record")), badge(bytes(topic.bytes)), badge(count(topic.replicas, "replica")),
        ...subjects.map((subject) => subjectLink(subject)));
      actions.hidden = topic.internal;
      compact.hidden = !settings.configs.some((c) => c.name === "cleanup.policy" && c.value.includes("compact"));
      note.hidden = !subjects.length;
      render(note, `JSON is encoded under ${subjects.join(" and ")}. Base64 is stored as it is.`);
      const held = topic.partitions.filter((p) => p.unreplicated).map((p) => p.partition);
      unreadable.hidden = !held.length;
      render(unreadable, `Too few replicas have the newest records of ${partitionList({ [held.length > 1 ? "partitions" : "partition"]: held })}. Neither consumers nor this page can read them yet.`);
      consumers.update(groups);
      consumers.node.hidden = Boolean(gap) && !groups.length;
      render(groupsGap, !!gap && empty("Groups may be missing", gap));
      partitions.update(topic);
      configs.update(topic, settings.configs);
      await browser.update(topic);
    },
  };
}
