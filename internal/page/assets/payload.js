// Shows keys and values as JSON, text or a hex dump.

import { el } from "./dom.js";

const maxFormatted = 256 * 1024;
const maxIndent = 32;

/** @param {string} binary */
function hex(binary) {
  return [...binary].map((c) => c.charCodeAt(0).toString(16).padStart(2, "0")).join(" ");
}

/** @param {string} binary */
function hexDump(binary) {
  const lines = binary.slice(0, maxFormatted).match(/[^]{1,16}/g) ?? [];
  return lines.map((line, i) => `${(i * 16).toString(16).padStart(6, "0")}  ${hex(line).padEnd(47)}  ${line.replace(/[^ -~]/g, ".")}`)
    .join("\n") + (binary.length > maxFormatted ? "\n…" : "");
}

/** @param {string} text */
function isJSON(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/**
 * Indents valid JSON token by token. Parsing and printing it would round 64-bit IDs.
 * @param {string} text
 */
function indent(text) {
  const out = el("pre");
  const tokens = text.match(/"(?:[^"\\]|\\[^])*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:]+/g) ?? [];
  let depth = 0;
  const newline = () => `\n${"  ".repeat(Math.min(depth, maxIndent))}`;
  tokens.forEach((token, i) => {
    if (token === "{" || token === "[") {
      depth++;
      out.append(token + newline());
    } else if (token === "}" || token === "]") {
      depth--;
      out.append(newline() + token);
    } else if (token === ",") out.append(token + newline());
    else if (token === ":") out.append(": ");
    else if (tokens[i + 1] === ":") out.append(el("span", "json-key", token));
    else out.append(el("span", token.startsWith('"') ? "good" : "warn", token));
  });
  return out;
}

/** @param {string | null | undefined} text @param {string | undefined} base64 @param {string} className */
export function payloadLine(text, base64, className) {
  if (base64) return el("code", `${className} muted`, hex(atob(base64)));
  return typeof text === "string" ? el("code", className, text) : el("em", "muted", "null");
}

/** @param {string | null | undefined} text @param {string | undefined} base64 */
export function payloadBlock(text, base64) {
  if (base64) return el("pre", {}, hexDump(atob(base64)));
  if (!text) return el("pre", "muted", el("em", {}, text === "" ? "empty" : "null"));
  return text.length <= maxFormatted && isJSON(text) ? indent(text) : el("pre", {}, text);
}
