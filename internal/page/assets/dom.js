// Building blocks of the page. Strings always become text nodes, never markup.

import { number } from "./format.js";

/** @typedef {Node | string | false} Child */

/**
 * Creates an element with the given DOM properties and children.
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} tag
 * @param {Partial<HTMLElementTagNameMap[K]> | string} props properties, or a class name
 * @param {Child[]} children
 * @returns {HTMLElementTagNameMap[K]}
 */
export function el(tag, props = {}, ...children) {
  const node = document.createElement(tag);
  Object.assign(node, typeof props === "string" ? { className: props } : props);
  node.append(...children.filter((child) => child !== false));
  return node;
}

/** @param {string} id */
export function byId(id) {
  const node = document.getElementById(id);
  if (!node) throw new Error(`the page has no element ${id}`);
  return node;
}

/**
 * Updates the children of parent. Unchanged nodes stay in place, so that a refresh does not
 * disturb focus, a text selection or a click in progress. They also keep their event handlers:
 * a control must name its target in an attribute.
 * @param {Element} parent
 * @param {Child[]} children
 */
export function render(parent, ...children) {
  const fresh = children.filter((c) => c !== false).map((c) => (typeof c === "string" ? new Text(c) : c));
  const old = [...parent.childNodes];
  old.slice(fresh.length).forEach((node) => node.remove());
  fresh.forEach((node, i) => {
    const current = old[i];
    if (!current) parent.append(node);
    else if (current.isEqualNode(node)) return;
    else if (current instanceof Element && current.cloneNode().isEqualNode(node.cloneNode())) render(current, ...node.childNodes);
    else current.replaceWith(node);
  });
}

/**
 * Returns a function to call after an update. If the update replaced the focused link or button of
 * the container, as when its row moves, the function focuses the equal one.
 * @param {Element} container
 */
export function rememberFocus(container) {
  const focused = document.activeElement;
  if (!container.contains(focused)) return () => {};
  return () => {
    if (focused?.isConnected) return;
    const twin = [...container.querySelectorAll("a, button")].find((node) => node.isEqualNode(focused));
    if (twin instanceof HTMLElement) twin.focus({ preventScroll: true });
  };
}

/** @param {string} title @param {Child[]} tools @param {Child[]} body */
export function card(title, tools, ...body) {
  return el("section", "card", el("div", "row", el("h2", {}, title), el("div", "row push", ...tools)), ...body);
}

/** @param {string} title @param {string} hint */
export function empty(title, hint) {
  return el("div", "empty", el("strong", {}, title), hint);
}

/** @param {string} text @param {"good" | "warn" | "bad" | "muted"} tone */
export function badge(text, tone = "muted") {
  return el("span", `badge ${tone}`, text);
}

/** @param {string} state the state of a group or a member */
export function stateBadge(state) {
  if (state === "Stable" || state === "Joined") return badge(state, "good");
  return badge(state || "Gone", state === "Empty" || !state ? "muted" : "warn");
}

/** @param {string} label @param {Record<string, string>} options labels by value */
export function select(label, options) {
  return el("select", { ariaLabel: label }, ...Object.entries(options).map(([value, text]) => el("option", { value }, text)));
}

/**
 * Reports whether a text has what the user typed into a filter, in any case.
 * @param {HTMLInputElement} filter @param {string} text
 */
export function passes(filter, text) {
  return text.toLowerCase().includes(filter.value.trim().toLowerCase());
}

/** @param {Record<string, string>} values by label */
export function stats(values) {
  return el("div", "stats", ...Object.entries(values).map(([label, value]) =>
    el("div", "card", el("span", "muted", label), el("strong", {}, value))));
}

/**
 * Creates a table that shows one page of its rows at a time.
 * @template T
 * @param {string[]} headings a leading ">" aligns the column to the right
 * @param {(row: T) => Child[]} cells
 * @param {Node} placeholder shown when there are no rows
 * @param {number} pageSize
 */
export function table(headings, cells, placeholder, pageSize = 50) {
  const node = el("div");
  const align = headings.map((h) => (h.startsWith(">") ? "number" : ""));
  /** @type {T[]} */
  let rows = [];
  let page = 0;

  /** @param {string} title @param {number} by @param {boolean} disabled */
  const turn = (title, by, disabled) => el("button", { title, disabled, onclick: () => { page += by; update(rows); } }, title);

  /** @param {T[]} all */
  function update(all) {
    rows = all;
    if (!rows.length) return render(node, placeholder.cloneNode(true));
    page = Math.min(page, Math.ceil(rows.length / pageSize) - 1);
    const from = page * pageSize;
    const to = Math.min(rows.length, from + pageSize);
    const refocus = rememberFocus(node);
    render(node,
      el("div", "scroll", el("table", {},
        el("thead", {}, el("tr", {}, ...headings.map((h, i) => el("th", align[i], h.replace(">", ""))))),
        el("tbody", {}, ...rows.slice(from, to).map((row) => el("tr", {}, ...cells(row).map((c, i) => el("td", align[i], c))))))),
      rows.length > pageSize && el("div", "row footer", `${number(from + 1)}–${number(to)} of ${number(rows.length)}`,
        el("div", "row push", turn("Previous", -1, page === 0), turn("Next", 1, to === rows.length))));
    refocus();
  }
  return { node, update };
}
