// The record table of one topic, with its search and its pages.

import { message } from "./actions.js";
import { ApiError, get, path } from "./api.js";
import { card, el, empty, render, select, table } from "./dom.js";
import { dateTime } from "./format.js";
import { recordCells, recordHeadings } from "./record.js";
import { keptInURL, parseURL, setParam } from "./url.js";

const pageSize = 25;
const previewBytes = 256;

/** Pages through the records of a topic. The first page follows new records. */
export class Browser {
  cursors = [""]; // of each page up to the current one
  nextCursor = "";
  resume = ""; // the cursor of the records that the search has not seen
  undecided = false; // whether the page has a record of an open transaction
  loads = 0;
  loading = false;
  /** The partitions as of the last refresh, and the part of that state that new records do not change. */
  shown = { all: "", starts: "" };

  search = keptInURL("search", el("input", { type: "search", placeholder: "Search keys, values, headers", ariaLabel: "Search" }));
  partition = keptInURL("partition", el("input", { type: "number", min: "0", placeholder: "Partition", ariaLabel: "Partition" }));
  offset = keptInURL("offset", el("input", { type: "number", min: "0", placeholder: "Offset", ariaLabel: "Start at offset" }));
  order = keptInURL("order", select("Order", { newest: "Newest first", oldest: "Oldest first" }));
  time = el("input", { type: "datetime-local", name: "time", step: "1", max: "9999-12-31T23:59:59" });
  timeLabel = el("span");
  status = el("span");
  previous = el("button", { title: "Previous records", disabled: true, onclick: () => this.turn(this.cursors.slice(0, -1)) }, "Previous");
  next = el("button", { title: "Next records", disabled: true, onclick: () => this.turn([...this.cursors, this.nextCursor]) }, "Next");

  /** @param {string} topic @param {AbortSignal} signal */
  constructor(topic, signal) {
    this.topic = topic;
    this.signal = signal;
    this.list = table(recordHeadings, (/** @type {KafkaRecord} */ r) => recordCells(topic, r), empty("No records", "Produce a record, or change the search."));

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
        typing = setTimeout(() => this.load([""]), 250);
      };
    }
    this.node = card("Records", [this.search, this.partition, this.offset, el("label", "inline", this.timeLabel, this.time), this.order],
      this.list.node, el("div", "row footer", this.status, el("div", "row push", this.previous, this.next)));
  }

  get newestFirst() {
    return this.order.value === "newest";
  }

  /** The parameters that select records wherever a read starts. */
  get selection() {
    return path`isolation=read_uncommitted&truncate=${previewBytes}&decoded=readable&search=${this.search.value}&partition=${this.partition.value}`;
  }

  /** The parameter that says where the first page starts. A time includes all of its second. */
  get start() {
    if (!this.time.value) return path`offset=${this.offset.value}`;
    return path`time=${Math.max(0, new Date(this.time.value).getTime() + (this.newestFirst ? 999 : 0))}`;
  }

  /**
   * Brings the first page up to date.
   * @param {Topic} topic
   */
  async update({ partitions }) {
    const state = { all: JSON.stringify(partitions), starts: partitions.map((p) => p.start_offset).join() };
    if (this.loading || this.cursors.length > 1 || state.all === this.shown.all) return;
    // Repeating a search may read the whole topic, so first check only the new records.
    const onlyAdded = this.search.value && this.resume && !this.undecided && state.starts === this.shown.starts;
    const loads = this.loads;
    const current = onlyAdded && !await this.hasNewMatch();
    if (loads === this.loads && (current || await this.load([""], !!this.shown.all))) this.shown = state;
  }

  /** Reports whether a record that is newer than the search belongs on its first page. */
  async hasNewMatch() {
    if (!this.newestFirst && this.nextCursor) return false;
    const loads = this.loads;
    try {
      for (;;) {
        /** @type {RecordPage} */
        const page = await get(path`topics/${this.topic}/records?limit=1&cursor=${this.resume}&` + this.selection);
        if (page.records.length || loads !== this.loads || this.signal.aborted) return true;
        this.resume = page.resume;
        if (!page.next) return false;
      }
    } catch (e) {
      if (e instanceof ApiError && e.status === 410) return true; // the topic was created again
      throw e;
    }
  }

  /** @param {string[]} cursors */
  async turn(cursors) {
    const pressed = document.activeElement;
    await this.load(cursors);
    // The buttons were disabled meanwhile, which drops the focus.
    if (document.activeElement !== document.body) return;
    const buttons = pressed === this.previous ? [this.previous, this.next] : [this.next, this.previous];
    buttons.find((b) => !b.disabled)?.focus({ preventScroll: true });
  }

  /**
   * Shows the page at the last cursor. The server bounds the work of a request, so that a search
   * may take several. Returns whether the page was shown.
   * @param {string[]} cursors
   * @param {boolean} quiet changes nothing until the page is complete
   */
  async load(cursors, quiet = false) {
    const load = ++this.loads;
    const { newestFirst, selection, start } = this;
    this.cursors = cursors;
    this.loading = true;
    this.resume = "";
    render(this.timeLabel, newestFirst ? "Until" : "From");
    if (!quiet) this.previous.disabled = this.next.disabled = true;
    if (!quiet && this.search.value) render(this.status, "Searching…");
    /** @type {KafkaRecord[]} */
    const records = [];
    let cursor = cursors[cursors.length - 1];
    let resume = "";
    try {
      do {
        /** @type {RecordPage} */
        const page = await get(path`topics/${this.topic}/records?limit=${pageSize - records.length}&order=${newestFirst ? "newest" : "oldest"}&`
          + `${selection}&${cursor ? path`cursor=${cursor}` : start}`);
        if (load !== this.loads || this.signal.aborted) return false;
        records.push(...page.records);
        cursor = page.next ?? "";
        if (!newestFirst || !resume) resume = page.resume;
        if (records.length && !quiet) this.list.update(records);
      } while (cursor && records.length < pageSize);
    } catch (e) {
      if (load !== this.loads) return false;
      this.cursors = [""];
      this.loading = false;
      if (!(e instanceof ApiError && e.status === 400)) this.shown.all = ""; // try again at the next refresh
      this.list.update([]);
      render(this.status, el("span", "bad", message(e)));
      return false;
    }
    this.loading = false;
    this.nextCursor = cursor;
    this.resume = resume;
    this.undecided = records.some((r) => r.uncommitted && r.uncommitted !== "aborted");
    this.list.update(records);
    this.previous.disabled = cursors.length === 1;
    this.next.disabled = !cursor;
    render(this.status, `Page ${cursors.length}`);
    return true;
  }
}
