// Buttons, forms and dialogs that call the API and report the outcome.

import { byId, card, el } from "./dom.js";

let toastTimer = 0;

/** @param {unknown} error */
export function message(error) {
  return error instanceof Error ? error.message : String(error);
}

/** @param {string} text @param {"good" | "bad"} tone */
export function toast(text, tone = "good") {
  const node = byId("toast");
  Object.assign(node, { textContent: text, className: tone, hidden: false });
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => { node.hidden = true; }, tone === "good" ? 3000 : 10000);
}

/** Asks the current view to refresh now. */
export function refresh() {
  dispatchEvent(new Event("refresh"));
}

/**
 * @param {string} label
 * @param {string} target what the button acts on; see render in dom.js
 * @param {() => Promise<unknown>} run
 */
export function action(label, target, run) {
  return el("button", { title: `${label} ${target}`, onclick: () => run().then(refresh, (e) => toast(message(e), "bad")) }, label);
}

/** @param {string} label @param {HTMLElement} input */
export function field(label, input) {
  return el("label", {}, el("span", {}, label), input);
}

/**
 * Creates a form. On failure it shows the error and keeps the input; on success it closes its dialog.
 * @param {string} label @param {HTMLElement[]} fields @param {() => Promise<unknown>} submit
 */
export function form(label, fields, submit) {
  const button = el("button", { className: "primary", title: label }, label);
  const error = el("div", { className: "bad", role: "alert" });
  const node = el("form", {}, ...fields, button, error);
  node.onsubmit = async (event) => {
    event.preventDefault();
    button.disabled = true;
    error.textContent = "";
    try {
      await submit();
      node.closest("dialog")?.close();
      refresh();
    } catch (e) {
      error.textContent = message(e);
    }
    button.disabled = false;
  };
  return node;
}

/** @param {string} title @param {HTMLElement} body */
export function dialog(title, body) {
  const node = el("dialog", { ariaLabel: title });
  node.append(card(title, [el("button", { title: "Close", onclick: () => node.close() }, "Close")], body));
  node.onclose = () => node.remove();
  byId("view").append(node);
  node.showModal();
  body.querySelector("input")?.focus();
}
