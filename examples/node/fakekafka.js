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
  const closed = once(child, "close").catch((error) => {
    throw new Error(error.message); // the command is missing; the error itself lists the flags' passwords
  });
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

  /** @type {string[]} */
  let reported = []; // until a reset, check/faults also lists the faults of earlier tests

  /** Throws if a fault never acted, or if there are other problems. @param {string[]} problems */
  async function check(problems) {
    const unused = await send("GET", "check/faults").then(
      () => [],
      (error) => error.message.replace("check/faults: ", "").split("\n"),
    );
    for (const line of reported) {
      if (unused.includes(line)) unused.splice(unused.indexOf(line), 1);
    }
    reported.push(...unused);
    problems.push(...unused);
    if (problems.length > 0) throw new Error(problems.join("\n"));
  }

  /**
   * Ends all faults, holds, pauses and lockstep, and awaits close. Then it throws if a fault never
   * acted or a hold was still blocking. @param {() => unknown} close
   */
  async function endTest(close = () => {}) {
    const { still_held } = await send("POST", "release");
    await close();
    await check(still_held);
  }

  /** @param {string} path */
  async function post(path, body = {}) {
    if (path !== "reset") return send("POST", path, body);
    try {
      await check([]); // the reset forgets the faults
    } finally {
      await send("POST", path, body);
      reported = [];
    }
  }

  return {
    brokers: bootstrap.split(","),
    get: (/** @type {string} */ path) => send("GET", path),
    post,
    delete: (/** @type {string} */ path) => send("DELETE", path),
    instance,
    endTest,
    /** Calls endTest, and stops the broker. */
    async stop() {
      try {
        if (url && !child.stdin.writableEnded) await endTest();
      } finally {
        child.stdin.end();
        await closed;
      }
    },
  };
}
