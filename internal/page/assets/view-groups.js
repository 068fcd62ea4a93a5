// The list of groups, and one group's members and offsets.

import { confirmButton, dialog, field, form, toast } from "./actions.js";
import { get, path, post, request } from "./api.js";
import { card, el, empty, render, select, stateBadge, stats, table } from "./dom.js";
import { number } from "./format.js";
import { groupBadges, membersCard, waitingRows } from "./members.js";
import { diagnosesBanner } from "./view-diagnoses.js";

/** @param {number} lag */
export function lagCell(lag) {
  return el("span", lag ? "warn" : "muted", number(lag));
}

/** @returns {View} */
export function groupsView() {
  const list = table(["Group", "State", "Protocol", ">Members", ">Epoch", ">Lag", ">"], (/** @type {GroupSummary} */ g) => [
    el("a", { href: path`#/groups?name=${g.id}` }, g.id), stateBadge(g.state), g.protocol, number(g.member_count), String(g.epoch),
    lagCell(g.lag), el("a", { href: path`#/rebalances?name=${g.id}` }, "Chart"),
  ], empty("No groups yet", "A group appears when a consumer joins it or commits an offset."));
  const waiting = el("div");
  return {
    node: el("div", "stack", el("h1", {}, "Groups"), el("div", "card", list.node, waiting)),
    async update(cluster) {
      /** @type {GroupList} */
      const { groups, gap } = await get("groups?for=page");
      list.update(groups);
      list.node.hidden = Boolean(gap) && !groups.length;
      render(waiting, ...(gap ? [empty("Groups may be missing", gap)] : []), ...waitingRows(cluster, ""));
    },
  };
}

/** @param {Group} group */
function resetDialog(group) {
  const topic = select("Topic", Object.fromEntries([["", "All topics"], ...group.offsets.map((o) => [o.topic, o.topic])]));
  topic.value = "";
  const partition = el("input", { type: "number", min: "0", placeholder: "all" });
  const to = select("Reset to", { earliest: "Earliest", latest: "Latest", offset: "An offset", time: "A time" });
  const offset = el("input", { type: "number", min: "0" });
  const time = el("input", { type: "datetime-local", step: "1" });
  const offsetField = field("Offset", offset);
  const timeField = field("Time", time);
  const showFields = () => {
    offset.required = to.value === "offset";
    time.required = to.value === "time";
    offsetField.hidden = !offset.required;
    timeField.hidden = !time.required;
  };
  to.onchange = showFields;
  showFields();
  const fields = [field("Topic", topic), field("Partition", partition), field("Reset to", to), offsetField, timeField];
  dialog(`Reset the offsets of ${group.id}`, form("Reset", fields, async () => {
    await post(path`groups/${group.id}/offsets`, {
      to: to.value,
      topic: topic.value,
      partition: partition.value ? partition.valueAsNumber : undefined,
      offset: offset.required ? offset.valueAsNumber : undefined,
      time: time.required ? new Date(time.value) : undefined,
    });
    toast("Offsets reset");
  }));
}

/** @param {string} position the title of the column with the group's offset */
function offsetsTable(position) {
  return table(["Topic", ">Partition", "Owner", `>${position}`, ">End", ">Lag"], (/** @type {GroupOffset} */ o) => [
    el("a", { href: path`#/topics?name=${o.topic}` }, o.topic), String(o.partition), o.owners.join(", ") || el("span", "muted", "none"),
    o.committed === null ? el("span", "muted", "none") : number(o.committed), number(o.end_offset), lagCell(o.lag),
  ], empty("No offsets", "The group has no partitions and no committed offsets."));
}

/** @param {string} id @returns {View} */
export function groupView(id) {
  const title = el("div", "row", el("h1", {}, id));
  const remove = confirmButton("Delete group", id,
    "This deletes its committed offsets, so that its consumers start again at their auto.offset.reset. The group must have no members.", async () => {
      await request("DELETE", path`groups/${id}`);
      location.replace("#/groups");
      toast(`Deleted group ${id}`);
    });
  const links = el("div", "row push", el("a", { href: path`#/rebalances?name=${id}` }, "Rebalance chart"), remove);
  const diagnoses = diagnosesBanner((d) => d.group === id);
  const summary = el("div");
  const members = membersCard(() => id);
  const reset = el("button", { title: "Reset offsets" }, "Reset offsets…");
  const committed = offsetsTable("Committed");
  const started = offsetsTable("Start offset");
  const archived = table(["Records"], (/** @type {string} */ text) => [text], empty("None", "Rejected records and those that reach the delivery limit appear here."));
  const offsetsCard = card("Offsets", [reset], committed.node, started.node);
  const archivedCard = el("div", { hidden: true }, card("Archived records", [], archived.node));
  return {
    node: el("div", "stack", el("div", "row", title, links), diagnoses.node, summary, members.node, offsetsCard, archivedCard),
    async update(cluster) {
      /** @type {[Group, void]} */
      const [group] = await Promise.all([get(path`groups/${id}?for=page`), diagnoses.update(cluster)]);
      render(title, el("h1", {}, id), ...groupBadges(group));
      render(summary, stats({ Lag: number(group.lag), Members: number(group.member_count), Partitions: number(group.offsets.length), Epoch: String(group.epoch) }));
      members.update(group, cluster);
      const share = group.protocol === "share";
      committed.node.hidden = share;
      started.node.hidden = archivedCard.hidden = !share;
      (share ? started : committed).update(group.offsets);
      archived.update(group.archived ?? []);
      reset.onclick = () => resetDialog(group);
    },
  };
}
