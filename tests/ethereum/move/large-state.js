// Measures the import of generated states, and the start of four validators from each. It needs Linux, Go and GNU time.

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { concat, id } from "ethers";
import { PROGRAM, until } from "../devnet.js";
import { ENVIRONMENT } from "../processes.js";
import { run } from "../project.js";
import { Client, KEYS, committed } from "./client.js";
import { createConsortium } from "./consortium.js";

const IMPORT_MIB_MAX = 2048;
const { values: options } = parseArgs({
  options: { slots: { type: "string", default: "500000,5000000" }, rounds: { type: "string", default: "1" } },
});
const scratch = mkdtempSync(join(tmpdir(), "quorate-large-state-"));
process.on("exit", () => rmSync(scratch, { recursive: true, force: true }));

const fileMib = (file) => Math.round(statSync(file).size / 2 ** 20);
const peakMib = (pid) => Math.round(readFileSync(`/proc/${pid}/status`, "utf8").match(/VmHWM:\s*(\d+)/)[1] / 1024);

/** Generates a state in a new directory. */
async function generate(slots) {
  const directory = mkdtempSync(join(scratch, "state-"));
  const summary = JSON.parse(await run(resolve("geth-state"), [slots, KEYS[0].address, directory]));
  return { ...summary, slots, dump: join(directory, "dump.jsonl"), header: join(directory, "header.json"), importSeconds: [] };
}

/** Imports a state, and returns the directory with the genesis. */
async function measureImport(consortium, state) {
  const { out, args } = consortium.prepareImport(["--state", state.dump, "--header", state.header, "--evm-chain-id", "2018"]);
  const usage = join(out, "usage");
  const output = await run("time", ["--format", "%e %M", "--output", usage, PROGRAM, ...args, "--json"], { env: ENVIRONMENT, timeout: 0 });
  const [seconds, kib] = readFileSync(usage, "utf8").split(" ").map(Number);
  const mib = Math.round(kib / 1024);
  const sizes = `dump ${fileMib(state.dump)} MiB, genesis.state ${fileMib(join(out, "genesis.state"))} MiB`;
  console.log(`timing: ${state.slots} slots: import ${seconds} s, peak RSS ${mib} MiB, ${sizes}`);
  state.importSeconds.push(seconds);
  if (mib >= IMPORT_MIB_MAX) {
    console.error(`the import must need less than ${IMPORT_MIB_MAX} MiB`);
    process.exitCode = 1;
  }
  const { state_root, accounts, contracts, slots } = JSON.parse(output).import;
  assert.equal(state_root, state.root);
  assert.deepEqual([accounts, contracts, slots].map(Number), [state.accounts, state.contracts, state.slots]);
  return out;
}

/** Starts the validators, overwrites a slot of the largest contract, and reads slots from each validator. */
async function measureNetwork(consortium, state, imported) {
  const nodes = await consortium.start(imported);
  const client = new Client(nodes[0].url);
  const [first, ...others] = state.samples;
  const written = { ...first, value: id("written") };
  const began = performance.now();
  const { blockNumber } = await committed(KEYS[0].connect(client).sendTransaction({ to: first.address, data: concat([first.key, written.value]) }));
  console.log(`timing: ${state.slots} slots: first transaction ${((performance.now() - began) / 1000).toFixed(1)} s`);
  for (const [index, { url, pid, startSeconds }] of nodes.entries()) {
    client.url = url;
    await until("the node has the block", async () => (await client.getBlockNumber()) >= blockNumber);
    for (const { address, key, value } of [written, ...others]) assert.equal(await client.getStorage(address, key), value);
    console.log(`timing: ${state.slots} slots: validator ${index} start ${startSeconds.toFixed(1)} s, peak RSS ${peakMib(pid)} MiB`);
  }
  client.destroy();
}

await run("go", ["build", "-o", "../geth-state", "./state"], { cwd: "clients", env: { ...process.env, CGO_ENABLED: "0" } });
const states = [];
for (const slots of options.slots.split(",")) states.push(await generate(Number(slots)));

for (let round = 0; round < Number(options.rounds); round += 1) {
  for (const state of states) {
    const directory = mkdtempSync(join(scratch, "network-"));
    const consortium = await createConsortium(directory);
    await measureNetwork(consortium, state, await measureImport(consortium, state));
    await consortium.stop();
    rmSync(directory, { recursive: true });
  }
}

for (const { slots, importSeconds } of states) {
  const median = importSeconds.toSorted((one, other) => one - other)[importSeconds.length >> 1];
  console.log(`timing: ${slots} slots: median import ${median} s, or ${((median / slots) * 1e6).toFixed(1)} s per million slots`);
}
