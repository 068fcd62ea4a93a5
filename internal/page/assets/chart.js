// The rebalance chart with its controls, legend and list of rebalances. The live page and saved
// charts both use it.

import { badge, card, el, empty, passes, render, select, table } from "./dom.js";
import { elapsed, number, spanDuration } from "./format.js";
import { Plot, laneName, memberColor } from "./plot.js";

const maxLegendMembers = 24;
const recentRebalances = 12;

/** @param {Chart} chart */
function legend(chart) {
  const members = chart.members.slice(0, maxLegendMembers).map((name, i) => {
    const swatch = el("i", "swatch");
    swatch.style.background = memberColor(i);
    return el("span", {}, swatch, name);
  });
  const symbols = { rebalance: "rebalance", gap: "no owner", unread: "unread", paused: "paused", commit: "commit", fault: "fault" };
  return el("div", "row legend footer", ...members,
    chart.members.length > members.length && `and ${number(chart.members.length - members.length)} more`,
    el("div", "row legend push", ...Object.entries(symbols).map(([kind, text]) => el("span", {}, el("i", `swatch ${kind}`), text))));
}

export class ChartView {
  /** @type {Chart | undefined} */
  chart;
  /** @type {Plot | undefined} */
  plot;
  /** @type {import("./axis.js").Zoom | undefined} */
  zoom;
  /** @type {number | undefined} */
  dragStart;

  canvas = el("canvas", { role: "img" });
  tooltip = el("div", { className: "tooltip", hidden: true });
  selection = el("div", { className: "selection", hidden: true });
  footer = el("div");
  filter = el("input", { type: "search", placeholder: "Filter partitions", ariaLabel: "Filter partitions", oninput: () => this.draw() });
  scale = select("Time axis", { compressed: "Compressed time", linear: "Linear time" });
  range = select("Range", { recent: `Last ${recentRebalances} rebalances`, all: "All rebalances" });
  hint = el("span", "muted", "Drag to zoom");
  reset = el("button", { title: "Reset zoom", hidden: true, onclick: () => this.setZoom(undefined) }, "Reset zoom");
  rebalances = table(["#", "Cause", ">Started", ">Took", ">Partitions moved", ""], (/** @type {Rebalance} */ r) => this.cells(r),
    empty("No rebalances", "A rebalance starts when a member joins or leaves."), 10);

  node = card("Partition ownership", [this.hint, this.reset, this.filter, this.range, this.scale],
    el("div", "plot", this.canvas, this.selection, this.tooltip), this.footer);
  list = card("Rebalances", [], this.rebalances.node);

  /** @param {AbortSignal} [signal] ends the view */
  constructor(signal) {
    this.node.classList.add("chart");
    this.scale.onchange = () => this.draw();
    this.range.onchange = () => this.setZoom(undefined);
    this.canvas.onpointerdown = (e) => {
      if (e.button !== 0) return;
      this.dragStart = e.offsetX;
      this.canvas.setPointerCapture(e.pointerId);
    };
    this.canvas.onpointermove = (e) => this.track(e);
    this.canvas.onpointerup = (e) => this.endDrag(e.offsetX);
    this.canvas.onpointercancel = () => this.endDrag(this.dragStart ?? 0);
    this.canvas.onpointerleave = () => { this.tooltip.hidden = true; };
    addEventListener("resize", () => this.draw(), { signal });
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.draw(), { signal });
  }

  /**
   * Shows a new version of the chart. The view must be in the document.
   * @param {Chart} chart
   */
  update(chart) {
    if (this.dragStart !== undefined) return;
    // Positions count from the first step, which changes when old history is dropped.
    if (chart.steps[0]?.at !== this.chart?.steps[0]?.at) this.zoom = undefined;
    this.chart = chart;
    this.rebalances.update(chart.rebalances.toReversed());
    this.draw();
  }

  /** @param {import("./axis.js").Zoom | undefined} zoom */
  setZoom(zoom) {
    this.zoom = zoom;
    this.draw();
  }

  draw() {
    const { chart, canvas } = this;
    if (!chart) return;
    const lanes = chart.lanes.filter((lane) => passes(this.filter, laneName(lane)));
    this.reset.hidden = !this.zoom;
    this.hint.hidden = !!this.zoom || !lanes.length;
    this.range.hidden = chart.rebalances.length <= recentRebalances;
    canvas.hidden = !lanes.length;
    canvas.ariaLabel = `Ownership of ${lanes.length} partitions by ${chart.members.length} members`;
    if (!lanes.length) {
      return render(this.footer, empty("No partitions", chart.lanes.length ? "No partition matches the filter." : "No partition has been assigned in this group yet."));
    }
    render(this.footer, legend(chart),
      chart.truncated && el("div", "footer", "Earlier history has been dropped."),
      chart.omitted_lanes > 0 && el("div", "footer", `${number(chart.omitted_lanes)} more partitions are not shown.`));
    if (!canvas.clientWidth) return; // not laid out; a canvas without an area cannot be drawn on
    const recent = !this.range.hidden && this.range.value === "recent";
    const from = recent ? chart.rebalances[chart.rebalances.length - recentRebalances].from : 0;
    this.plot = new Plot(canvas, chart, lanes, this.zoom ?? { from, to: -1 }, this.scale.value === "linear");
    this.plot.draw();
  }

  /** @param {PointerEvent} e */
  track(e) {
    const { tooltip, selection, dragStart } = this;
    if (dragStart !== undefined) {
      tooltip.hidden = true;
      selection.hidden = false;
      selection.style.left = `${Math.min(dragStart, e.offsetX)}px`;
      selection.style.width = `${Math.abs(dragStart - e.offsetX)}px`;
      return;
    }
    tooltip.textContent = this.plot?.describe(e.offsetX, e.offsetY).join("\n") ?? "";
    tooltip.hidden = !tooltip.textContent;
    tooltip.style.left = `${Math.min(e.clientX + 14, innerWidth - tooltip.offsetWidth - 20)}px`;
    tooltip.style.top = `${Math.min(e.clientY + 14, innerHeight - tooltip.offsetHeight - 8)}px`;
  }

  /** @param {number} x */
  endDrag(x) {
    const start = this.dragStart;
    const axis = this.plot?.axis;
    this.dragStart = undefined;
    this.selection.hidden = true;
    if (!axis || start === undefined || Math.abs(axis.clamp(x) - axis.clamp(start)) < 8) return;
    this.setZoom({ from: axis.position(Math.min(start, x)), to: axis.position(Math.max(start, x)) });
  }

  /** @param {Rebalance} r @returns {import("./dom.js").Child[]} */
  cells(r) {
    const chart = /** @type {Chart} */ (this.chart); // update sets it before it fills the table
    const onclick = () => {
      this.setZoom({ from: Math.max(0, r.from - 0.5), to: r.to < 0 ? -1 : r.to + 0.3 });
      this.node.scrollIntoView({ block: "nearest" });
    };
    return [String(r.number), r.cause, elapsed(chart.steps[r.from].at),
      r.to < 0 ? badge("in progress", "warn") : spanDuration(chart, r), number(r.moved),
      el("div", "row", el("button", { title: `Zoom to rebalance ${r.number}`, value: `${r.from}:${r.to}`, onclick }, "Zoom"))];
  }
}
