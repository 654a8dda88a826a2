// Copies the example project, and runs commands in it as a user would.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { PROGRAM } from "./devnet.js";

const HERE = import.meta.dirname;

/** Returns the text of a page in docs/building. */
export const page = (name) => readFileSync(join(process.env.QUORATE_ROOT, "docs/building", name), "utf8");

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

  /** Runs the `sh` blocks of a text. Each line of its `text` blocks must be printed, with `…` as a wildcard. */
  async follow(section, preamble = "") {
    const blocks = (language) => [...section.matchAll(new RegExp(`\`\`\`${language}\n(.*?)\`\`\``, "gs"))].map(([, body]) => body);
    const output = await this.shell(preamble + blocks("sh").join(""));
    const expected = blocks("text").flatMap((block) => block.split("\n").map((line) => line.trim())).filter(Boolean);
    assert.notEqual(expected.length, 0);
    for (const line of expected) {
      assert.match(output, new RegExp(line.replace(/[$()*+.?[\\\]^{|}]/g, "\\$&").replaceAll("…", ".*")));
    }
  }

  /** Follows a tutorial from its first numbered step, as if the devnet had been started in this directory. */
  followTutorial(name, devnet) {
    mkdirSync(this.path(".quorate"));
    symlinkSync(devnet.directory, this.path(".quorate/devnet"));
    symlinkSync(PROGRAM, this.path(".quorate/quorate"));
    const tutorial = page(name);
    return this.follow(tutorial.slice(tutorial.indexOf("\n## 1. ")), 'exec 2>&1; PATH="$PWD/.quorate:$PATH"\n');
  }

  /** Returns the ABI and the bytecode of a contract that Hardhat has compiled. */
  artifact(name) {
    return this.json(`artifacts/contracts/${name}.sol/${name}.json`);
  }
}
