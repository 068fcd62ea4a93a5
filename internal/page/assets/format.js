// Formatting of numbers, times and partition lists.

const numbers = new Intl.NumberFormat("en-US");

/** @param {number} n */
export function number(n) {
  return numbers.format(n);
}

/** @param {number} n @param {string} noun in the singular */
export function count(n, noun) {
  return `${number(n)} ${noun}${n === 1 ? "" : "s"}`;
}

/** @param {number} n */
export function bytes(n) {
  const unit = Math.min(3, Math.floor(Math.log2(n || 1) / 10));
  return `${(n / 1024 ** unit).toFixed(unit ? 1 : 0)} ${["B", "KiB", "MiB", "GiB"][unit]}`;
}

/** @param {number} ms */
function duration(ms) {
  if (ms < 1000) return `${Number(ms.toFixed(ms < 10 ? 1 : 0))} ms`;
  if (ms < 120e3) return `${(ms / 1e3).toFixed(1)} s`;
  return ms < 7200e3 ? `${(ms / 60e3).toFixed(1)} min` : `${(ms / 3600e3).toFixed(1)} h`;
}

/**
 * Formats the length of a span, and the part of it that fast-forwards skipped.
 * @param {Chart} chart @param {Span} span
 */
export function spanDuration({ steps, now, skipped }, span) {
  const to = span.to < 0 ? steps.length : span.to;
  const total = duration((steps[to]?.at ?? now) - steps[span.from].at);
  const part = skipped[to] - skipped[span.from];
  return part >= 1 ? `${total} (${duration(part)} skipped)` : total;
}

/**
 * Formats the time since the cluster started, like the text timeline.
 * @param {number} ms
 */
export function elapsed(ms) {
  return `+${(ms / 1000).toFixed(3)}s`;
}

/**
 * Formats an instant in the browser's time zone.
 * @param {string | number} instant
 */
export function dateTime(instant) {
  const date = new Date(instant);
  const local = new Date(date.getTime() - date.getTimezoneOffset() * 60e3);
  return Number.isNaN(local.getTime()) ? String(instant) : local.toISOString().replace("T", " ").slice(0, -1);
}

/**
 * Formats partitions as "orders 0–2, 5; payments 1".
 * @param {Record<string, number[]>} byTopic
 */
export function partitions(byTopic) {
  return Object.entries(byTopic).filter(([, list]) => list.length).map(([topic, list]) => {
    /** @type {[number, number][]} */
    const runs = [];
    for (const p of [...list].sort((a, b) => a - b)) {
      const last = runs.at(-1);
      if (last && last[1] === p - 1) last[1] = p;
      else runs.push([p, p]);
    }
    const text = runs.slice(0, 12).map(([a, b]) => (a === b ? a : `${a}–${b}`)).join(", ");
    return `${topic} ${text}${runs.length > 12 ? `, … (${list.length} in all)` : ""}`;
  }).join("; ");
}
