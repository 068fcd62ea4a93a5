// The main view: one group's live rebalance chart.

import { action } from "./actions.js";
import { get, path, post, request } from "./api.js";
import { ChartView } from "./chart.js";
import { fastForward } from "./clock.js";
import { badge, el, empty, render } from "./dom.js";
import { number } from "./format.js";
import { groupBadges, membersCard, waitingRows } from "./members.js";

/** @param {string} id */
async function download(id) {
  const href = URL.createObjectURL(await (await request("GET", path`chart.html?group=${id}`)).blob());
  el("a", { href, download: `${id}.html` }).click();
  URL.revokeObjectURL(href);
}

/** @param {string} id the group; the first active one if empty @param {AbortSignal} signal @returns {View} */
export function rebalancesView(id, signal) {
  const chart = new ChartView(signal);
  const members = membersCard(() => id);
  const title = el("div", "row");
  const picker = el("select", { ariaLabel: "Group" });
  picker.onchange = () => { location.hash = path`#/rebalances?name=${picker.value}`; };
  const placeholder = el("div", { className: "stack", hidden: true });
  const content = el("div", { className: "stack", hidden: true },
    el("div", "row", title, el("div", "row push", picker,
      action("Rebalance", "this group", () => post(path`groups/${id}/rebalance`)),
      action("Fast-forward 1 min", "to expire paused members", () => fastForward("1m")),
      action("Save chart", "as an HTML file", () => download(id)))),
    chart.node, members.node, chart.list);

  return {
    node: el("div", {}, placeholder, content),
    async update(cluster) {
      /** @type {GroupList} */
      const { groups, gap } = await get("groups?for=page");
      id ||= (groups.find((g) => g.member_count) ?? groups[0])?.id ?? "";
      const exists = groups.some((g) => g.id === id);
      placeholder.hidden = exists;
      if (!exists) {
        content.hidden = true;
        if (gap) return render(placeholder, el("h1", {}, "Rebalances"), el("div", "card", empty("Groups may be missing", gap)));
        return render(placeholder, el("h1", {}, "Rebalances"), el("div", "card", empty(id ? `Waiting for group ${id}` : "No consumer groups yet",
          `Connect a consumer with a group.id to ${cluster.brokers[0]}. The chart then shows who owns each partition over time.`),
        ...waitingRows(cluster, id)));
      }
      /** @type {[Promise<Group>, Promise<Chart>]} */
      const requests = [get(path`groups/${id}?for=page`), get(path`groups/${id}/chart?for=page`)];
      const [group, data] = await Promise.all(requests);
      content.hidden = false;
      render(picker, ...groups.map((g) => el("option", { value: g.id }, g.id.slice(0, 60))));
      picker.hidden = groups.length < 2;
      if (picker.value !== id) picker.value = id;
      render(title, el("h1", {}, id), ...groupBadges(group),
        el("a", { href: path`#/groups?name=${id}` }, badge(`lag ${number(group.lag)}`, group.lag ? "warn" : "muted")));
      members.update(group, cluster);
      chart.update(data);
    },
  };
}
