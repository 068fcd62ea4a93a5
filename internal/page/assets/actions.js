// Buttons, forms and dialogs that call the API and report the outcome.

import { byId, card, el, rememberFocus } from "./dom.js";

const toastNode = byId("toast");
let toastTimer = 0;

/** @param {unknown} error */
export function message(error) {
  return error instanceof Error ? error.message : String(error);
}

/** @param {string} text @param {"good" | "warn" | "bad"} tone */
export function toast(text, tone = "good") {
  // An open dialog covers the rest of the page.
  (document.querySelector("dialog[open]") ?? document.body).append(toastNode);
  Object.assign(toastNode, { textContent: text, className: tone, hidden: false });
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => { toastNode.hidden = true; }, tone === "good" ? 3000 : 10000);
}

/** Asks the current view to refresh now, even if live updates are paused. */
export function refresh() {
  dispatchEvent(new Event("refresh"));
}

/**
 * @param {string} label
 * @param {string} target what the button acts on; see render in dom.js
 * @param {() => Promise<unknown>} run
 */
export function button(label, target, run) {
  return el("button", { title: `${label} ${target}`, onclick: () => run().catch((e) => toast(message(e), "bad")) }, label);
}

/**
 * Creates a button that changes the cluster, and therefore refreshes the view.
 * @param {string} label @param {string} target @param {() => Promise<unknown>} run
 */
export function action(label, target, run) {
  return button(label, target, () => run().then(refresh));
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
  const send = el("button", { className: "primary", title: label }, label);
  const error = el("div", { className: "bad", role: "alert" });
  const node = el("form", {}, ...fields, send, error);
  node.onsubmit = async (event) => {
    event.preventDefault();
    send.disabled = true;
    error.textContent = "";
    try {
      await submit();
      node.closest("dialog")?.close();
      refresh();
    } catch (e) {
      error.textContent = message(e);
    }
    send.disabled = false;
    if (document.activeElement === document.body) send.focus(); // disabling it dropped the focus
  };
  return node;
}

/** @param {string} title @param {HTMLElement} body */
export function dialog(title, body) {
  const node = el("dialog", { ariaLabel: title });
  node.append(card(title, [el("button", { title: "Close", onclick: () => node.close() }, "Close")], body));
  const refocus = rememberFocus(byId("view"));
  node.onclose = () => {
    if (node.contains(toastNode)) document.body.append(toastNode);
    node.remove();
    refocus();
  };
  toastNode.hidden = true;
  byId("view").append(node);
  node.showModal();
  body.querySelector("input")?.focus();
}

/**
 * Asks before a destructive action. Cancel has the focus, so that a second Enter does no harm.
 * @param {string} label such as "Delete topic"
 * @param {string} name of the target
 * @param {string} consequence
 * @param {() => Promise<unknown>} run
 * @param {HTMLElement[]} options
 */
export function confirmDialog(label, name, consequence, run, ...options) {
  const body = form(label, [el("p", {}, consequence), ...options], run);
  const cancel = el("button", { type: "button", title: "Cancel", onclick: () => body.closest("dialog")?.close() }, "Cancel");
  body.classList.add("confirm");
  body.querySelector("button")?.before(cancel);
  dialog(`${label} ${name}?`, body);
  cancel.focus();
}

/** @param {string} label @param {string} name @param {string} consequence @param {() => Promise<unknown>} run */
export function confirmButton(label, name, consequence, run) {
  return el("button", { title: `${label} ${name}…`, onclick: () => confirmDialog(label, name, consequence, run) }, `${label}…`);
}
