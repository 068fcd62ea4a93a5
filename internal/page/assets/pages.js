// Reads the pages of a topic's records. The server bounds the work of a request, so a page or a
// count may take several.

import { get, path } from "./api.js";

const pageSize = 25;
const previewBytes = 256;

/**
 * Where a page starts. A search lists the records whose key equals its text, and then the others.
 * @typedef {object} Place
 * @property {string} cursor "" for the start that the query gives
 * @property {"" | "equal" | "other"} keys
 * @property {string} [origin] the cursor from which the others are read
 * @property {string} [newer] the cursor of the records that have arrived above this page
 * @property {boolean} [reversed] the cursor leads from the page's last row to its first
 */

/** @typedef {{records: KafkaRecord[], next?: Place, start?: string, resume: string}} Page */

/** The records that the controls of a topic's table select. */
export class Query {
  /**
   * @param {string} topic
   * @param {{search: string, partition: string, newestFirst: boolean, start: string}} options start is a URL parameter, or ""
   * @param {AbortSignal} signal ends its requests with an exception
   */
  constructor(topic, { search, partition, newestFirst, start }, signal) {
    this.path = path`topics/${topic}/records?for=page&isolation=read_uncommitted&truncate=${previewBytes}&decoded=readable&search=${search}&partition=${partition}`;
    this.newestFirst = newestFirst;
    this.start = start;
    this.signal = signal;
    /** @type {Place} */
    this.first = { cursor: "", keys: search ? "equal" : "" };
  }

  /** @param {string} cursor @param {boolean} newest @param {string} parameters @returns {Promise<RecordPage>} */
  async request(cursor, newest, parameters) {
    /** @type {RecordPage} */
    const page = await get(`${this.path}&order=${newest ? "newest" : "oldest"}&${parameters}&${cursor ? path`cursor=${cursor}` : this.start}`);
    this.signal.throwIfAborted();
    return page;
  }

  /**
   * Reads a page. Its resume leads to the records that it has not seen.
   * @param {Place} place
   * @param {(records: KafkaRecord[]) => void} [progress] gets the rows so far
   * @returns {Promise<Page>}
   */
  async read({ cursor, keys, origin, reversed }, progress) {
    const newest = this.newestFirst && !reversed;
    /** @type {Page} */
    const page = { records: [], resume: "" };
    do {
      const part = await this.request(cursor, newest, `keys=${keys}&limit=${pageSize - page.records.length}`);
      page.records = reversed ? [...part.records.toReversed(), ...page.records] : [...page.records, ...part.records];
      page.start ??= part.start;
      origin ??= part.start;
      if (!newest || !page.resume) page.resume = part.resume;
      cursor = part.next ?? "";
      if (!cursor && keys === "equal") [cursor, keys] = [origin ?? "", "other"];
      if (page.records.length) progress?.(page.records);
    } while (cursor && page.records.length < pageSize);
    return { ...page, next: cursor ? { cursor, keys, origin } : undefined };
  }

  /**
   * Returns the place of a first page as it was read, which new records do not move.
   * @param {Page} page @returns {Place}
   */
  pin({ start, resume }) {
    const followsNewRecords = this.newestFirst && !this.start;
    return followsNewRecords && start ? { ...this.first, cursor: start, newer: resume } : this.first;
  }

  /** Counts the matches. The cursor resume leads to later records. */
  async count() {
    const total = { count: 0, resume: "" };
    let cursor = "";
    do {
      const part = await this.request(cursor, this.newestFirst, "count");
      total.count += part.count ?? 0;
      if (!this.newestFirst || !total.resume) total.resume = part.resume;
      cursor = part.next ?? "";
    } while (cursor);
    return total;
  }

  /**
   * Returns the cursor at the topic's end, or "" if a match follows the given one.
   * @param {string} cursor
   */
  async skipToEnd(cursor) {
    for (;;) {
      const part = await this.request(cursor, false, "limit=1");
      if (part.records.length) return "";
      if (!part.next) return part.resume;
      cursor = part.next;
    }
  }
}
