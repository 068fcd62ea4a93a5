// The chart's time axis. A rebalance takes milliseconds and the time between two takes minutes,
// so by default the width of an interval grows with the logarithm of its length.

/** @typedef {{from: number, to: number}} Zoom a range of positions; a `to` of -1 follows the present */

/**
 * Maps positions to pixels. Position i is step i of the chart, a fraction lies between two steps,
 * and -1 is the present.
 */
export class Axis {
  /**
   * @param {Chart} chart
   * @param {Zoom} zoom
   * @param {boolean} linear
   * @param {number} left
   * @param {number} right
   */
  constructor(chart, zoom, linear, left, right) {
    this.times = [...chart.steps.map((step) => step.at), chart.now];
    this.end = chart.steps.length;
    this.left = left;
    this.right = right;
    // Under a manual clock no time may have passed at all; only the order is left to show.
    const proportional = linear && this.time(zoom.to) > this.time(zoom.from);
    const settled = new Set([...chart.rebalances.map((r) => r.to), ...chart.pauses.map((p) => p.from)]);
    this.weights = [0];
    for (let i = 0; i < this.end; i++) {
      const ms = Math.max(0, this.times[i + 1] - this.times[i]);
      const min = settled.has(i) || i === this.end - 1 ? 4 : 0.35;
      this.weights.push(this.weights[i] + (proportional ? ms : min + Math.log1p(ms / 20)));
    }
    this.origin = this.interpolate(this.weights, zoom.from);
    this.scale = (right - left) / (this.interpolate(this.weights, zoom.to) - this.origin || 1);
  }

  /** @param {number[]} values @param {number} position */
  interpolate(values, position) {
    if (position < 0 || position >= this.end) return values[this.end];
    const i = Math.floor(position);
    return values[i] + (values[i + 1] - values[i]) * (position - i);
  }

  /** @param {number} position */
  time(position) {
    return this.interpolate(this.times, position);
  }

  /** @param {number} position */
  x(position) {
    return this.left + (this.interpolate(this.weights, position) - this.origin) * this.scale;
  }

  /** @param {Commit} commit */
  commitX({ step, at }) {
    const length = this.times[step + 1] - this.times[step];
    return this.x(step + (length > 0 ? (at - this.times[step]) / length : 0.5));
  }

  /** @param {number} x */
  clamp(x) {
    return Math.min(this.right, Math.max(this.left, x));
  }

  /** @param {number} x */
  position(x) {
    const weight = this.origin + (this.clamp(x) - this.left) / this.scale;
    const next = this.weights.findIndex((w) => w > weight);
    if (next < 1) return this.end;
    return next - 1 + (weight - this.weights[next - 1]) / (this.weights[next] - this.weights[next - 1]);
  }
}
