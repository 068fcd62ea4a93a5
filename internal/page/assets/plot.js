// Draws a rebalance chart on a canvas and describes the point under the pointer.

import { Axis } from "./axis.js";
import { elapsed, number, spanDuration } from "./format.js";

const palette = ["#7aa9f7", "#5fd0b3", "#f5bd68", "#bd9cf2", "#f29cc3", "#a9d46f", "#6fcfe8", "#d2ad92", "#e3db6e", "#a7b2c9"];
const ink = "#111827"; // readable on every member colour
const rebalanceY = 15;
const markY = 39;
const lanesTop = 54;
const minLabelHeight = 16;

/** @param {number} member */
export function memberColor(member) {
  return palette[member] ?? `hsl(${(member * 137.5) % 360} 60% 70%)`;
}

/** @param {Lane} lane */
export function laneName(lane) {
  return `${lane.topic}-${lane.partition}`;
}

/**
 * Returns the track of each period. Periods that overlap in time get different tracks.
 * @param {Period[]} periods
 */
function assignTracks(periods) {
  /** @type {number[]} */
  const ends = [];
  const tracks = periods.map((period) => {
    const free = ends.findIndex((end) => end >= 0 && end <= period.from);
    const track = free < 0 ? ends.length : free;
    ends[track] = period.to;
    return track;
  });
  return { tracks, count: ends.length };
}

export class Plot {
  /**
   * @param {HTMLCanvasElement} canvas
   * @param {Chart} chart
   * @param {Lane[]} lanes
   * @param {import("./axis.js").Zoom} zoom
   * @param {boolean} linear
   */
  constructor(canvas, chart, lanes, zoom, linear) {
    this.chart = chart;
    this.lanes = lanes;
    this.laneHeight = Math.max(lanes.length <= 48 ? minLabelHeight : 1, Math.min(34, Math.floor(560 / lanes.length)));
    this.bottom = lanesTop + lanes.length * this.laneHeight;
    const width = canvas.clientWidth;
    const ratio = lanes.length > 1000 ? 1 : Math.ceil(devicePixelRatio); // browsers limit the area of a canvas
    canvas.style.height = `${this.bottom + 26}px`;
    canvas.width = width * ratio;
    canvas.height = (this.bottom + 26) * ratio;
    const style = getComputedStyle(canvas);
    this.colors = Object.fromEntries(["card", "raised", "line", "text", "muted", "accent", "bad"]
      .map((name) => [name, style.getPropertyValue(`--${name}`)]));
    this.ctx = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
    this.ctx.scale(ratio, ratio);
    this.ctx.font = `500 11.5px ${style.fontFamily}`;
    this.ctx.textBaseline = "middle";
    const longest = lanes.map(laneName).reduce((a, b) => (b.length > a.length ? b : a), "");
    this.axis = new Axis(chart, zoom, linear, Math.min(width / 4, this.ctx.measureText(longest).width + 22), width);
    this.gapPattern = this.stripes(this.colors.bad, 0.7);
    this.pausePattern = this.stripes(`${ink}38`, 2.5);
  }

  draw() {
    this.lanes.forEach((lane, i) => this.drawLane(lane, i));
    this.drawRebalances();
    this.drawMarks();
    this.drawTimes();
  }

  /** @param {string} color @param {number} lineWidth */
  stripes(color, lineWidth) {
    const tile = new OffscreenCanvas(14, 14);
    const ctx = /** @type {OffscreenCanvasRenderingContext2D} */ (tile.getContext("2d"));
    ctx.strokeStyle = color;
    ctx.lineWidth = lineWidth * 2;
    ctx.stroke(new Path2D("M-7 7L7 -7M-7 21L21 -7M7 21L21 7"));
    const pattern = /** @type {CanvasPattern} */ (this.ctx.createPattern(tile, "repeat"));
    pattern.setTransform({ a: 0.5, d: 0.5 });
    return pattern;
  }

  /**
   * Draws text, shortened to fit the width.
   * @param {string} text @param {number} x @param {number} y @param {number} width @param {string} color
   */
  label(text, x, y, width, color) {
    const full = this.ctx.measureText(text).width;
    if (full > width && width < 48) return;
    this.ctx.fillStyle = color;
    this.ctx.fillText(full > width ? `${text.slice(0, Math.floor((text.length * width) / full) - 2)}…` : text, x, y, width);
  }

  /**
   * Fills the visible part of a span and returns its place.
   * @param {Span} span @param {number} y @param {number} height @param {string | CanvasPattern} fill
   */
  bar(span, y, height, fill) {
    const { ctx, axis } = this;
    const x = axis.clamp(axis.x(span.from));
    const width = axis.clamp(axis.x(span.to)) - x;
    ctx.fillStyle = fill;
    if (width > 6 && height > 8) {
      ctx.beginPath();
      ctx.roundRect(x, y, width, height, 3);
      ctx.fill();
    } else if (width > 0) {
      ctx.fillRect(x, y, Math.max(1, width), height);
    }
    return { x, width };
  }

  /** @param {Lane} lane @param {number} index */
  drawLane(lane, index) {
    const { ctx, axis, laneHeight, colors } = this;
    const y = lanesTop + index * laneHeight;
    const height = laneHeight - Math.floor(laneHeight / 7);
    if (laneHeight >= minLabelHeight || index % Math.ceil(25 / laneHeight) === 0) {
      // A long name loses its start, because the partition number tells the lanes apart.
      const name = laneName(lane);
      const fit = Math.floor((name.length * (axis.left - 12)) / ctx.measureText(name).width);
      ctx.fillStyle = colors.muted;
      ctx.fillText(fit < name.length ? `…${name.slice(2 - fit)}` : name, 0, y + height / 2, axis.left - 8);
    }
    this.bar({ from: 0, to: -1 }, y, height, colors.raised);
    for (const gap of lane.gaps) this.bar(gap, y, height, this.gapPattern);

    const { tracks, count } = assignTracks(lane.periods);
    lane.periods.forEach((period, i) => {
      const h = height / count;
      const top = y + tracks[i] * h;
      const { x, width } = this.bar(period, top, h, memberColor(period.member));
      for (const pause of this.overlaps(period, this.chart.pauses)) this.bar(pause, top, h, this.pausePattern);
      const name = this.chart.members[period.member];
      if (h >= 14 && width > 24) this.label(name, x + 7, top + h / 2, width - 11, ink);
      for (const span of this.overlaps(period, this.chart.unread)) this.drawUnread(span, top, h, name);
    });

    for (const commit of lane.commits) {
      const x = axis.commitX(commit);
      ctx.fillStyle = lane.periods.some((p) => p.from <= commit.step && commit.step < this.end(p)) ? ink : colors.text;
      if (x === axis.clamp(x)) ctx.fillRect(x - 1, y + height * 0.78, 2, height * 0.22);
    }
  }

  /**
   * Covers the part of a member's bar in which its process had ended or had no connection.
   * @param {Span} span @param {number} y @param {number} height @param {string} name
   */
  drawUnread(span, y, height, name) {
    const { ctx, colors } = this;
    const { x, width } = this.bar(span, y, height, colors.card);
    ctx.fillRect(x, y, width, height); // the rounded corners would show the member's colour
    ctx.globalAlpha = 0.25;
    this.bar(span, y, height, colors.bad);
    ctx.globalAlpha = 1;
    if (height >= 14 && width > 24) this.label(`unread (${name})`, x + 7, y + height / 2, width - 11, colors.text);
  }

  /**
   * Returns the parts of a period that other periods of the same member cover.
   * @param {Period} period @param {Period[]} others
   */
  overlaps(period, others) {
    return others.filter((other) => other.member === period.member)
      .map((other) => ({ from: Math.max(other.from, period.from), to: Math.min(this.end(other), this.end(period)) }))
      .filter((span) => span.from < span.to);
  }

  /** @param {Span} span */
  end(span) {
    return span.to < 0 ? this.axis.end : span.to;
  }

  /**
   * Returns the items in view, each with its x and the free width to its right.
   * @template T
   * @param {T[]} items @param {(item: T) => number} position
   */
  place(items, position) {
    const visible = items.map((item) => ({ item, x: this.axis.x(position(item)) })).filter(({ x }) => x === this.axis.clamp(x));
    return visible.map(({ item, x }, i) => ({ item, x, room: (visible[i + 1]?.x ?? this.axis.right + 12) - x }));
  }

  drawRebalances() {
    const { ctx, colors } = this;
    for (const { item, x, room } of this.place(this.chart.rebalances, (r) => r.from)) {
      this.bar(item, lanesTop - 6, 3, colors.accent);
      ctx.globalAlpha = 0.55;
      ctx.fillRect(x - 0.5, rebalanceY, 1, this.bottom - rebalanceY);
      ctx.globalAlpha = 1;
      ctx.beginPath();
      ctx.arc(x, rebalanceY, room < 18 ? 3 : 9, 0, 2 * Math.PI);
      ctx.fill();
      if (room < 18) continue;
      ctx.fillStyle = colors.card;
      ctx.textAlign = "center";
      ctx.fillText(String(item.number), x, rebalanceY + 0.5, 15);
      ctx.textAlign = "left";
      this.label(item.cause, x + 14, rebalanceY, room - 28, colors.text);
    }
  }

  drawMarks() {
    const { ctx, colors } = this;
    for (const { item, x, room } of this.place(this.chart.marks, (m) => m.step)) {
      const color = item.fault ? colors.bad : colors.muted;
      ctx.fillStyle = colors.card;
      ctx.fillRect(x + 6, markY - 8, Math.max(0, Math.min(room - 12, ctx.measureText(item.label).width + 4)), 14);
      ctx.fillStyle = color;
      ctx.fill(new Path2D(`M${x - 5} ${markY - 4}h10l-5 9z`));
      this.label(item.label, x + 8, markY, room - 16, color);
    }
  }

  drawTimes() {
    const { ctx, axis, colors } = this;
    const ticks = Math.max(1, Math.floor((axis.right - axis.left) / 140));
    ctx.fillStyle = colors.muted;
    for (let i = 0; i <= ticks; i++) {
      const x = axis.left + ((axis.right - axis.left - 1) * i) / ticks;
      ctx.fillRect(x, this.bottom + 1, 1, 4);
      ctx.textAlign = i === ticks ? "right" : "center";
      ctx.fillText(elapsed(axis.time(axis.position(x))), x, this.bottom + 16);
    }
  }

  /**
   * Returns the lines of the tooltip for a point.
   * @param {number} x @param {number} y
   * @returns {string[]}
   */
  describe(x, y) {
    const { chart, axis } = this;
    if (y < (rebalanceY + markY) / 2) {
      const r = chart.rebalances.findLast(({ from }) => axis.x(from) < x + 9);
      return r ? [`Rebalance ${r.number}, ${this.spanText(r)}`, r.cause] : [];
    }
    if (y < lanesTop) {
      const last = chart.marks.findLast((m) => axis.x(m.step) < x + 6);
      return chart.marks.filter((m) => m === last || Math.abs(axis.x(m.step) - x) < 6).slice(-5)
        .map((m) => `${elapsed(axis.time(m.step))}${m.count > 1 ? `, ${number(m.count)} times` : ""}\n${chart.steps[m.step].text}`);
    }
    const lane = this.lanes[Math.floor((y - lanesTop) / this.laneHeight)];
    if (!lane) return [];
    const position = axis.position(x);
    const under = (/** @type {Span} */ span) => span.from <= position && position < this.end(span);
    const lines = [laneName(lane)];
    for (const period of lane.periods.filter(under).slice(0, 5)) {
      lines.push(`Owned by ${chart.members[period.member]} ${this.spanText(period)}`);
      for (const pause of this.overlaps(period, chart.pauses).filter(under)) lines.push(`Paused ${this.spanText(pause)}`);
      for (const span of this.overlaps(period, chart.unread).filter(under)) lines.push(`Unread ${this.spanText(span)}: the owner's process has ended or has no connection`);
      if (period.to >= 0) lines.push(`Ended by: ${chart.steps[period.to].text}`);
    }
    for (const gap of lane.gaps.filter(under)) lines.push(`No owner ${this.spanText(gap)}`, `Cause: ${chart.steps[gap.from].text}`);
    const commit = lane.commits.findLast((c) => axis.commitX(c) <= x + 3);
    if (commit) lines.push(`Committed offset ${commit.offset} at ${elapsed(commit.at)}`);
    return lines;
  }

  /** @param {Span} span */
  spanText(span) {
    const from = this.axis.time(span.from);
    return `${span.to < 0 ? "since" : "from"} ${elapsed(from)}, for ${spanDuration(this.chart, span)}`;
  }
}
