// Fast-forwards the brokers' clock.

import { confirmDialog, toast } from "./actions.js";
import { get, path, post } from "./api.js";
import { el } from "./dom.js";
import { count } from "./format.js";

const maxNames = 10;

/** @param {string} label @param {string[]} names */
function listing(label, names) {
  const more = names.length > maxNames ? ` and ${names.length - maxNames} more` : "";
  return names.length ? [el("p", {}, el("strong", {}, `${label}: `), names.slice(0, maxNames).join(", ") + more)] : [];
}

/**
 * Moves the clock. It asks first if retention can then delete records or offsets.
 * @param {string} duration
 */
export async function fastForward(duration) {
  const move = async () => {
    await post("clock/fast-forward", { duration });
    toast(`Moved the clock by ${duration}`);
  };
  /** @type {{topics: {name: string, records: number}[], groups: string[], incomplete: boolean}} */
  const { topics, groups, incomplete } = await get(path`page/expiring?duration=${duration}`);
  const hasLosses = topics.length > 0 || groups.length > 0;
  if (!hasLosses && !incomplete) return move();
  const consequence = [
    hasLosses && "Retention will delete this data, also from a data directory. You cannot undo that.",
    incomplete && "A broker is stopped, so the page cannot list which of its records and offsets retention will delete after it starts.",
  ];
  confirmDialog("Fast-forward", duration, consequence.filter(Boolean).join(" "), move,
    ...listing("Records", topics.map((t) => `${t.name} (${count(t.records, "record")})`)), ...listing("Committed offsets of groups", groups));
}
