// Decides when the current view refreshes.

import { byId, render } from "./dom.js";

const refreshMs = 1000;
const maxRefreshMs = 10e3;

const toggle = /** @type {HTMLInputElement} */ (byId("live"));

/** Returns why the view must not change by itself, or "" if it may. */
function pauseReason() {
  if (!toggle.checked) return "Updates are paused";
  const selection = getSelection();
  const selected = selection && !selection.isCollapsed && selection.containsNode(byId("view"), true);
  return selected && !document.querySelector("dialog") ? "Updates are paused while text is selected" : "";
}

/**
 * Calls load now, after each action of the user, and regularly unless updates are paused.
 * @param {() => Promise<boolean>} load reports whether to continue
 * @param {AbortSignal} signal
 */
export async function keepFresh(load, signal) {
  let wake = () => {};
  let requested = true;
  let due = false;
  let timer = 0;
  addEventListener("refresh", () => { requested = true; wake(); }, { signal });
  for (const type of ["visibilitychange", "selectionchange"]) {
    document.addEventListener(type, () => wake(), { signal });
  }
  toggle.addEventListener("change", () => { due = true; wake(); }, { signal });
  while (!signal.aborted) {
    const reason = pauseReason();
    render(byId("paused"), reason);
    // A button that is replaced while it is held down loses the click.
    const pressed = byId("view").querySelector("a:active, td button:active");
    if (!requested && (!due || reason || document.hidden || pressed)) {
      await new Promise((resolve) => {
        wake = () => resolve(undefined);
        if (pressed) setTimeout(wake, refreshMs);
      });
      continue;
    }
    requested = due = false;
    clearTimeout(timer);
    const started = performance.now();
    if (!await load()) return;
    // A slow refresh waits longer, so that an open tab takes little from the broker.
    const delay = Math.max(refreshMs, Math.min(maxRefreshMs, 3 * (performance.now() - started)));
    timer = setTimeout(() => { due = true; wake(); }, delay);
  }
}
