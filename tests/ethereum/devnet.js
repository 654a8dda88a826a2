// Starts a devnet of four validators that serve the Ethereum API.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

export const PROGRAM = process.env.QUORATE_PROGRAM;
const FIRST_PORT = Number(process.env.QUORATE_TEST_PORT ?? 20_000);
const PORTS_PER_DEVNET = 20;

// Only a regular exit runs the handlers that stop child processes.
process.on("SIGTERM", () => process.exit(143));

/** Waits until `condition` returns a true value, and returns that value. */
export async function until(what, condition, seconds = 120) {
  const deadline = Date.now() + seconds * 1000;
  while (Date.now() < deadline) {
    const value = await condition();
    if (value) return value;
    await sleep(50);
  }
  throw new Error(`timed out waiting until ${what}`);
}

/** Returns the first port of an unused range. A listener on its last port keeps other runs out until this one exits. */
export async function reservePorts() {
  for (let first = FIRST_PORT; first < FIRST_PORT + 500; first += PORTS_PER_DEVNET) {
    const listener = createServer().listen(first + PORTS_PER_DEVNET - 1, "127.0.0.1").unref();
    if (await once(listener, "listening").catch(() => false)) return first;
  }
  throw new Error(`no ports are free from ${FIRST_PORT} on`);
}

/** Starts a devnet with additional options. Its `scratch` directory is deleted by `stop`. */
export async function startDevnet(...options) {
  const scratch = mkdtempSync(join(tmpdir(), "quorate-ethereum-"));
  const directory = join(scratch, "devnet");
  const port = await reservePorts();
  const ports = ["--base-port", port, "--ethereum-port", port + 10];
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("QUORATE_")));
  const child = spawn(PROGRAM, ["devnet", "--dir", directory, ...ports, ...options], { env });
  const exited = once(child, "close");
  process.on("exit", () => child.kill());
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (data) => (output += data));
  await until("the devnet is ready", () => {
    if (child.exitCode !== null) throw new Error(`the devnet has exited:\n${output}`);
    return output.includes("\nready");
  });
  const manifest = JSON.parse(readFileSync(join(directory, "devnet.json"), "utf8"));
  return {
    scratch,
    directory,
    manifest,
    urls: manifest.validators.map((validator) => validator.ethereum),
    keys: manifest.ethereum.accounts.map((account) => account.private_key),
    /** Stops the validators, and keeps their directories. */
    async halt() {
      child.kill();
      await exited;
    },
    async stop() {
      await this.halt();
      rmSync(scratch, { recursive: true });
    },
  };
}
