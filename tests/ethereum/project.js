// Copies the example project, and runs commands in it as a user would.

import { execFile } from "node:child_process";
import { cpSync, readFileSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

const HERE = import.meta.dirname;

/** Runs a program, and returns its standard output. A failure includes both output streams. */
export async function run(program, args, options) {
  try {
    return (await promisify(execFile)(program, args, { timeout: 900_000, ...options })).stdout;
  } catch (error) {
    throw new Error(`${error.message}\n${error.stdout}`, { cause: error });
  }
}

export class Project {
  /** Copies the example. It differs only in using the compiler from npm, and in the Hardhat settings of `overrides`. */
  constructor(devnet, overrides = {}) {
    this.directory = join(devnet.scratch, "project");
    cpSync(join(HERE, "example"), this.directory, { recursive: true });
    symlinkSync(join(HERE, "node_modules"), this.path("node_modules"));
    renameSync(this.path("hardhat.config.ts"), this.path("example.config.ts"));
    const compiler = JSON.stringify(join(HERE, "node_modules/solc/soljson.js"));
    writeFileSync(
      this.path("hardhat.config.ts"),
      `import config from "./example.config.js";
       export default { ...config, solidity: { ...config.solidity, path: ${compiler} }, ...${JSON.stringify(overrides)} };`,
    );
    this.env = {
      ...process.env,
      ETH_RPC_URL: devnet.urls[0],
      PRIVATE_KEY: devnet.keys[0],
      FOUNDRY_SOLC: join(HERE, "solc.js"),
      FOUNDRY_OFFLINE: "true",
      HARDHAT_DISABLE_TELEMETRY: "true",
      HARDHAT_IGNITION_CONFIRM_DEPLOYMENT: "false",
      NO_COLOR: "1",
    };
  }

  path(name) {
    return join(this.directory, name);
  }

  json(name) {
    return JSON.parse(readFileSync(this.path(name), "utf8"));
  }

  /** Runs Bash commands until one fails, and returns their output. */
  shell(commands) {
    return run("bash", ["-euo", "pipefail", "-c", commands], { cwd: this.directory, env: this.env });
  }

  /** Returns the ABI and the bytecode of a contract that Hardhat has compiled. */
  artifact(name) {
    return this.json(`artifacts/contracts/${name}.sol/${name}.json`);
  }
}
