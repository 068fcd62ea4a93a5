// The record table of one topic, with its search and its pages.

import { message } from "./actions.js";
import { ApiError, path } from "./api.js";
import { card, el, empty, render, select, table } from "./dom.js";
import { dateTime, number } from "./format.js";
import { Query } from "./pages.js";
import { recordCells, recordHeadings } from "./record.js";
import { keptInURL, parseURL, setParam } from "./url.js";

/** @typedef {import("./pages.js").Place} Place */

/** Pages through the records of a topic. The first page follows new records. */
export class Browser {
  /** @type {Place[]} of the pages that the user has seen, from the top; empty on the first page */
  places = [];
  at = 0; // the index of the current page
  /** @type {Place[]} what places becomes with the next page; empty on the last page */
  following = [];
  /** @type {{count: number, resume: string} | undefined} the matches of the search, and the cursor after them */
  matches;
  undecided = false; // whether the page has a record of an open transaction
  reading = new AbortController();
  loading = false;
  /** The partitions as of the last refresh, and the part of that state that new records do not change. */
  shown = { all: "", removed: "" };
  placeholder = el("div");

  search = keptInURL("search", el("input", { type: "search", placeholder: "Search keys, values, headers", ariaLabel: "Search" }));
  partition = keptInURL("partition", el("input", { type: "number", min: "0", placeholder: "Partition", ariaLabel: "Partition" }));
  offset = keptInURL("offset", el("input", { type: "number", min: "0", placeholder: "Offset", ariaLabel: "Start at offset" }));
  order = keptInURL("order", select("Order", { newest: "Newest first", oldest: "Oldest first" }));
  time = el("input", { type: "datetime-local", name: "time", step: "1", max: "9999-12-31T23:59:59" });
  timeLabel = el("span");
  status = el("span");
  previous = el("button", { title: "Previous records", disabled: true, onclick: () => this.turn(() => this.goBack()) }, "Previous");
  next = el("button", { title: "Next records", disabled: true, onclick: () => this.turn(() => this.load(this.following, this.at + 1)) }, "Next");

  /** @param {string} topic @param {AbortSignal} signal */
  constructor(topic, signal) {
    this.topic = topic;
    this.signal = signal;
    signal.addEventListener("abort", () => this.reading.abort());
    this.list = table(recordHeadings, (/** @type {KafkaRecord} */ r) => recordCells(topic, r), this.placeholder);

    // The URL holds the time in UTC, so that a link means the same in every time zone.
    const time = parseURL().params.get("time");
    if (time && !this.offset.value) this.time.value = dateTime(time).slice(0, 19);
    const storeTime = () => setParam("time", this.time.value && new Date(this.time.value).toISOString());
    // An offset and a time both say where to start, so each replaces the other.
    this.time.addEventListener("input", () => {
      storeTime();
      if (this.time.value) setParam("offset", this.offset.value = "");
    });
    this.offset.addEventListener("input", () => {
      this.time.value = "";
      storeTime();
    });

    this.list.node.className = "records";
    let typing = 0;
    for (const control of [this.search, this.partition, this.offset, this.time, this.order]) {
      control.oninput = () => {
        clearTimeout(typing);
        typing = setTimeout(() => this.restart(), 250);
      };
    }
    this.node = card("Records", [this.search, this.partition, this.offset, el("label", "inline", this.timeLabel, this.time), this.order],
      this.list.node, el("div", "row footer", this.status, el("div", "row push", this.previous, this.next)));
  }

  get newestFirst() {
    return this.order.value === "newest";
  }

  /** The parameter that says where the first page starts, or "". A time includes all of its second. */
  get start() {
    if (!this.time.value) return this.offset.value && path`offset=${this.offset.value}`;
    return path`time=${Math.max(0, new Date(this.time.value).getTime() + (this.newestFirst ? 999 : 0))}`;
  }

  /** Returns the query of the controls, and ends the previous one. */
  query() {
    this.reading.abort();
    if (!this.signal.aborted) this.reading = new AbortController();
    const { search, partition, newestFirst, start } = this;
    return new Query(this.topic, { search: search.value, partition: partition.value, newestFirst, start }, this.reading.signal);
  }

  /**
   * Brings the page up to date.
   * @param {Topic} topic
   */
  async update({ partitions, records }) {
    const state = { all: JSON.stringify(partitions), removed: partitions.map((p) => p.end_offset - p.records).join() };
    const wasEmptied = !records && partitions.some((p) => p.start_offset);
    render(this.placeholder, empty("No records", wasEmptied ? "All records of this topic have been deleted." : "Produce a record, or change the search."));
    if (this.loading || state.all === this.shown.all) return;
    // Repeating a search may read the whole topic, so first check only the new records.
    const { matches } = this;
    if (matches && !this.undecided && state.removed === this.shown.removed) {
      const query = this.query();
      const end = await query.skipToEnd(matches.resume).catch(() => ""); // the load shows an error that lasts
      if (query.signal.aborted) return;
      if (end) {
        [matches.resume, this.shown] = [end, state];
        return;
      }
    }
    this.matches = undefined;
    if (await this.load(this.places, this.at, !!this.shown.all)) this.shown = state;
  }

  /** Shows the first page. */
  restart() {
    this.matches = undefined;
    return this.load([], 0);
  }

  /** Shows the records above the current page. Those that have arrived meanwhile add pages at the top. */
  async goBack() {
    const { places, at } = this;
    const cursor = places[0].newer;
    if (at > 1) return this.load(places, at - 1);
    if (!cursor) return this.load([], 0);
    /** @type {Place} */
    const above = { cursor, keys: "", reversed: true };
    const query = this.query();
    const page = await query.read(above).catch(() => undefined); // the load shows an error that lasts
    if (query.signal.aborted) return false;
    if (at === 1 && page?.records.length) return this.load(places, 0);
    return this.load(at === 0 && page?.next ? [{ ...above, newer: page.resume }, ...places] : [], 0);
  }

  /** @param {() => Promise<unknown>} load */
  async turn(load) {
    const pressed = document.activeElement;
    this.previous.disabled = this.next.disabled = this.loading = true;
    if (this.node.getBoundingClientRect().top < 0) this.node.scrollIntoView();
    await load();
    // The buttons were disabled meanwhile, which drops the focus.
    if (document.activeElement !== document.body) return;
    const buttons = pressed === this.previous ? [this.previous, this.next] : [this.next, this.previous];
    buttons.find((b) => !b.disabled)?.focus({ preventScroll: true });
  }

  /**
   * Shows a page, and then the number of matches. Returns whether the page was shown.
   * @param {Place[]} places @param {number} at
   * @param {boolean} quiet changes nothing until the page is complete
   * @returns {Promise<boolean>}
   */
  async load(places, at, quiet = false) {
    const query = this.query();
    Object.assign(this, { places, at, loading: true });
    render(this.timeLabel, query.newestFirst ? "Until" : "From");
    if (!quiet) this.previous.disabled = this.next.disabled = true;
    if (!quiet && this.search.value) render(this.status, "Searching…");
    try {
      const page = await query.read(places[at] ?? query.first, quiet ? undefined : this.list.update);
      const wasDeleted = quiet && places.length && !page.records.length;
      if (wasDeleted) return await this.load([], 0, true);
      this.show(query, page);
      if (this.search.value && !this.matches) {
        if (!quiet) this.showStatus();
        const isWhole = !places.length && !page.next;
        this.matches = isWhole ? { count: page.records.length, resume: page.resume } : await query.count();
      }
      this.showStatus();
    } catch (e) {
      if (query.signal.aborted) return false;
      Object.assign(this, { places: [], at: 0, loading: false });
      this.previous.disabled = this.next.disabled = true;
      if (!(e instanceof ApiError && e.status === 400)) this.shown.all = ""; // try again at the next refresh
      this.list.update([]);
      render(this.status, el("span", "bad", message(e)));
      return false;
    }
    this.loading = false;
    return true;
  }

  /** @param {Query} query @param {import("./pages.js").Page} page */
  show(query, page) {
    const { places, at } = this;
    const seen = places.length ? places.slice(0, at + 1) : [query.pin(page)];
    if (places[at]?.reversed) this.following = places;
    else this.following = page.next ? [...seen, page.next] : [];
    this.undecided = page.records.some((r) => r.uncommitted && r.uncommitted !== "aborted");
    this.list.update(page.records);
    this.previous.disabled = !places.length;
    this.next.disabled = !this.following.length;
  }

  showStatus() {
    const position = this.places.length && !this.at ? "Newer records have arrived" : `Page ${this.at + 1}`;
    const count = this.matches?.count;
    const found = count === undefined ? "counting…" : `${number(count)} ${count === 1 ? "match" : "matches"}`;
    render(this.status, this.search.value ? `${position} · ${found}` : position);
  }
}
