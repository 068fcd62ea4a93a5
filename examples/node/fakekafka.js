import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

// The broker runs until this script exits, which it does when its input closes.
const script = `
  const { KAFKA_BOOTSTRAP_SERVERS, FAKEKAFKA_HTTP_URL, FAKEKAFKA_HTTP_TOKEN } = process.env;
  console.log(JSON.stringify([KAFKA_BOOTSTRAP_SERVERS, FAKEKAFKA_HTTP_URL, FAKEKAFKA_HTTP_TOKEN]));
  process.stdin.resume();`;

/** Starts a broker on free ports. @param {string[]} flags */
export async function start(...flags) {
  const child = spawn("fakekafka", ["run", ...flags, "--", process.execPath, "-e", script], {
    stdio: ["pipe", "pipe", "inherit"],
    env: { ...process.env, NODE_OPTIONS: "" }, // a preloaded module could print
  });
  const closed = once(child, "close"); // rejects if the command is missing
  const [line] = await Promise.race([once(createInterface(child.stdout), "line"), closed]);
  if (typeof line !== "string") throw new Error("fakekafka did not start; see its error above");
  const [bootstrap, url, token] = JSON.parse(line);

  /** @param {string} method @param {string} path @param {object} [body] */
  async function send(method, path, body) {
    const response = await fetch(`${url}/api/v1/${path}`, {
      method,
      headers: { "Content-Type": "application/json", Authorization: `Bearer ${token}` },
      body: JSON.stringify(body),
    });
    const result = JSON.parse((await response.text()) || "null");
    if (!response.ok) throw new Error(`${path}: ${result.error}`);
    return result;
  }

  /** Returns an address for one copy of a service. Call it before each start. @param {string} name */
  async function instance(name) {
    const path = `instances/${encodeURIComponent(name)}`;
    return {
      brokers: (await send("POST", path)).bootstrap.split(","),
      /** Awaits close. The consumers that it closes leave in one rebalance. @param {() => unknown} close */
      async stop(close) {
        await send("POST", `${path}/stopping`);
        try {
          await close();
        } finally {
          await send("DELETE", `${path}/stopping`);
        }
      },
      /** Cuts the clients off, so that they cannot flush, commit or leave. */
      crash: () => send("POST", `${path}/crash`),
    };
  }

  return {
    brokers: bootstrap.split(","),
    get: (/** @type {string} */ path) => send("GET", path),
    post: (/** @type {string} */ path, body = {}) => send("POST", path, body),
    delete: (/** @type {string} */ path) => send("DELETE", path),
    instance,
    async stop() {
      child.stdin.end();
      await closed;
    },
  };
}
