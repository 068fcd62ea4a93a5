// The subjects of the schema registry, and the versions of one subject.

import { refresh } from "./actions.js";
import { get, path } from "./api.js";
import { badge, card, el, empty, passes, render, table } from "./dom.js";
import { number } from "./format.js";
import { payloadBlock } from "./payload.js";
import { keptInURL, parseURL } from "./url.js";

/** @param {string} subject @param {number} [version] the latest by default */
export function subjectLink(subject, version) {
  return el("a", { href: path`#/schemas?name=${subject}` + (version ? `&version=${version}` : "") }, subject);
}

/** @returns {View} */
export function subjectsView() {
  const filter = keptInURL("filter", el("input", { type: "search", placeholder: "Filter subjects", ariaLabel: "Filter subjects", oninput: refresh }));
  const address = el("code", "muted");
  const content = el("div", "card");
  const off = empty("No schema registry", "Start one with the flag -schema-registry 8081, or with package schemaregistry.");
  const list = table(["Subject", "Type", "Compatibility", ">Versions", ">Latest"], (/** @type {Subject} */ s) => [
    subjectLink(s.name), s.type, s.compatibility, number(s.versions.length), String(s.versions.at(-1)),
  ], empty("No subjects", "A serializer registers one when it first writes. The flag -schema loads files."));
  return {
    node: el("div", "stack", el("div", "row", el("h1", {}, "Schemas"), address, el("div", "row push", filter)), content),
    async update() {
      /** @type {Subjects} */
      const { url, subjects } = await get("subjects");
      render(address, url ?? "");
      const shown = url ? list.node : off;
      if (content.firstChild !== shown) content.replaceChildren(shown);
      list.update(subjects.filter((s) => passes(filter, s.name)));
    },
  };
}

/** @param {string} name @returns {View} */
export function subjectView(name) {
  const wanted = parseURL().params.get("version") ?? "";
  const summary = el("div", "row");
  const detail = el("div", "stack");
  const versions = table(["Version"], (/** @type {number} */ v) => [
    el("a", { href: path`#/schemas?name=${name}&version=${v}` }, `Version ${v}`),
  ], el("div"), 12);
  let shown = "";
  return {
    node: el("div", "stack", el("div", "row", el("h1", {}, name), summary), detail, card("Versions", [], versions.node)),
    async update() {
      /** @type {[Subjects, Schema]} */
      const [{ subjects }, schema] = await Promise.all([get("subjects"), get(path`schema?subject=${name}&version=${wanted}`)]);
      const subject = subjects.find((s) => s.name === name);
      render(summary, badge(schema.type), !!subject && badge(subject.compatibility));
      versions.update([...subject?.versions ?? []].reverse());
      if (shown === `${schema.version}/${schema.id}`) return;
      shown = `${schema.version}/${schema.id}`;
      const references = table(["Name", "Subject", ">Version"], (/** @type {SchemaReference} */ r) => [
        r.name, subjectLink(r.subject, r.version), String(r.version),
      ], el("div"));
      references.update(schema.references);
      detail.replaceChildren(card(`Version ${schema.version}`, [badge(`ID ${schema.id}`)], payloadBlock(schema.schema, undefined)));
      if (schema.references.length) detail.append(card("References", [], references.node));
    },
  };
}
