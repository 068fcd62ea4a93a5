// The member list of a group, with the buttons that pause, resume and evict.

import { action, confirmButton } from "./actions.js";
import { path, post } from "./api.js";
import { badge, card, el, empty, render, stateBadge, table } from "./dom.js";
import { partitions } from "./format.js";

/** @param {Group} group */
export function groupBadges(group) {
  return [stateBadge(group.state), badge(`${group.protocol} protocol`), !!group.assignor && badge(group.assignor)];
}

/** Returns a line for each group that keeps clients out. @param {Cluster} cluster @param {string} id a group, or "" for all */
export function waitingRows(cluster, id) {
  const waiting = cluster.waiting_clients.filter((w) => !id || w.group === id);
  return [...new Set(waiting.map((w) => w.group))].map((group) => {
    const clients = waiting.filter((w) => w.group === group).map((w) => w.client_id || "(no client ID)");
    return el("div", "row footer", badge("Lockstep", "warn"),
      `Waiting to enter ${group}: ${clients.join(", ")}. The test admits them with wait/stable or expect-members.`);
  });
}

/**
 * The coordinator's state of a member says nothing about its process.
 * @param {Member} m @param {boolean} disconnected
 */
function memberBadge(m, disconnected) {
  if (m.process_end === "crashed") return badge("Crashed", "bad");
  if (m.process_end === "exited") return badge("Exited", "warn");
  if (disconnected) return badge("Disconnected", "bad");
  return m.paused ? badge("Paused", "bad") : stateBadge(m.state);
}

/** @param {() => string} groupId */
export function membersCard(groupId) {
  /** @param {string} label @param {string} member */
  const button = (label, member) => action(label, member, () => post(path`groups/${groupId()}/members/${member}/${label.toLowerCase()}`));

  /** @type {Map<string, Group["shared_ids"][string]>} */
  let sharedIds = new Map();
  /** A pause outside an instance applies to a client ID, so it asks first if others have that ID. @param {Member} m */
  const pauseButton = (m) => {
    const shared = sharedIds.get(m.id);
    if (!shared) return button("Pause", m.id);
    const consequence = shared.in_group
      ? `Another member has the client ID "${m.client_id}". The pause therefore blocks only this member's heartbeats, joins and commits. It still fetches and produces.`
      : `The pause blocks every client with the ID "${m.client_id}", also in these groups: ${shared.other_groups?.join(", ")}.`;
    return confirmButton("Pause", m.label, consequence,
      () => post(path`groups/${groupId()}/members/${m.id}/pause`, { scope: shared.in_group ? "group" : "everything" }));
  };

  /** @type {Set<string>} */
  let disconnected = new Set();
  const members = table(["Client", "Member ID", "State", ">Epoch", "Partitions", ""], (/** @type {Member} */ m) => {
    const revoking = partitions(m.revoking);
    const running = !m.process_end && !disconnected.has(m.id);
    return [
      el("span", {}, m.label, !!m.instance_id && el("span", "muted", ` (instance ${m.instance_id})`)),
      el("code", { className: "clip short muted", title: m.id }, m.id),
      memberBadge(m, disconnected.has(m.id)),
      String(m.epoch),
      el("span", {}, partitions(m.owned) || el("span", "muted", "none"), !!revoking && el("span", "warn", ` (revoking ${revoking})`),
        !!m.active_tasks && el("div", "muted", `Active tasks: ${m.active_tasks.join(", ")}`),
        !!m.standby_tasks && el("div", "muted", `Standby tasks: ${m.standby_tasks.join(", ")}`)),
      el("div", "row", m.paused ? button("Resume", m.id) : running && pauseButton(m), button("Evict", m.id)),
    ];
  }, empty("No members", "Consumers appear here when they join the group."), 20);
  const others = el("div");

  return {
    node: card("Members", [], members.node, others),
    /** @param {Group} group @param {Cluster} cluster */
    update(group, cluster) {
      disconnected = new Set(group.disconnected);
      sharedIds = new Map(Object.entries(group.shared_ids));
      members.update(group.members.toSorted((a, b) => a.label.localeCompare(b.label, "en", { numeric: true })));
      // A paused client stays paused after its session has expired.
      const outside = cluster.paused_clients.filter((client) => !group.members.some((m) => m.client_id === client && m.paused));
      render(others, ...waitingRows(cluster, group.id), ...outside.map((client) => el("div", "row footer", `A client with the ID ${client} is paused and is not a member of this group.`,
        el("span", "push", button("Resume", client)))));
    },
  };
}
