// Starts the servers of a test, and stops them when it ends.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { until } from "./devnet.js";

const OUTPUT_KEPT_CHARACTERS = 20_000;

/** The environment without the variables that `quorate` would take as settings. */
export const ENVIRONMENT = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("QUORATE_")));

/** Starts a program. It is killed when this process exits. */
export function start(program, args, options) {
  const child = spawn(program, args.map(String), { env: ENVIRONMENT, ...options });
  const closed = once(child, "close");
  const kill = () => child.kill("SIGKILL");
  process.on("exit", kill);
  child.on("close", () => process.off("exit", kill));
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (data) => (output = (output + data).slice(-OUTPUT_KEPT_CHARACTERS)));
  }
  const hasExited = () => child.exitCode !== null || child.signalCode !== null;
  return {
    pid: child.pid,
    hasExited,
    /** Waits for a condition, and fails with the program's output if it exits first or the time runs out. */
    async until(what, condition, seconds) {
      const check = () => {
        if (hasExited()) throw new Error(`${program} has exited`);
        return condition();
      };
      try {
        return await until(what, check, seconds);
      } catch (error) {
        throw new Error(`${error.message}\n${output}`, { cause: error });
      }
    },
    async stop(signal = "SIGTERM") {
      child.kill(signal);
      await closed;
    },
  };
}

/** Calls a JSON-RPC method, and returns the whole response. */
export async function request(url, method, ...params) {
  const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
  return (await fetch(url, { method: "POST", headers: { "content-type": "application/json" }, body })).json();
}

/** Checks whether a node answers on its Ethereum port. */
export const answers = (url) => request(url, "eth_blockNumber").then(({ result }) => result !== undefined, () => false);
