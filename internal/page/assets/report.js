// Entry point of a saved chart, whose data is embedded in the file.

import { ChartView } from "./chart.js";
import { badge, byId, el, empty } from "./dom.js";

/** @type {Chart[]} */
const charts = JSON.parse(byId("charts").textContent ?? "");
for (const chart of charts) {
  const view = new ChartView();
  byId("view").append(el("div", "row", el("h1", {}, chart.group), !!chart.protocol && badge(`${chart.protocol} protocol`)), view.node, view.list);
  view.update(chart);
}
if (!charts.length) byId("view").append(el("div", "card", empty("No groups", "The cluster had no consumer group.")));
