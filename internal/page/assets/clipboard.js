// Copies text, also where the clipboard API is missing, as on plain HTTP beyond localhost.

import { dialog, field, toast } from "./actions.js";
import { el } from "./dom.js";

/** @param {string} text */
function copyByCommand(text) {
  const focused = document.activeElement;
  const area = el("textarea", { className: "offscreen", value: text, readOnly: true });
  // The rest of the page is inert while a dialog is open.
  (document.querySelector("dialog[open]") ?? document.body).append(area);
  area.focus({ preventScroll: true });
  area.select();
  const copied = document.execCommand("copy");
  area.remove();
  if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
  return copied;
}

/**
 * Copies text to the clipboard. If the browser forbids that, it shows the text selected.
 * @param {string} what names the text in messages @param {string} text
 */
export async function copy(what, text) {
  const written = navigator.clipboard && await navigator.clipboard.writeText(text).then(() => true, () => false);
  if (written || copyByCommand(text)) return toast(`Copied ${what}`);
  const area = el("textarea", { value: text, readOnly: true, rows: 8 });
  dialog(`Copy ${what}`, el("div", "stack", field("The browser does not let this page copy. Press Ctrl+C or ⌘C.", area)));
  area.focus();
  area.select();
}
