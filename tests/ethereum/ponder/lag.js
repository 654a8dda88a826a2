// Measures how far Ponder, with its default settings, falls behind a devnet that commits 200 ERC-20 transfers per second.
//
// It fails if Ponder misses a transfer, if the view changes, or if there are more blocks than the interval allows.
// With `--block-interval-ms 0`, the devnet has no interval.

import assert from "node:assert/strict";
import { cpSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { id, toQuantity } from "ethers";
import { PROGRAM, reservePorts, startDevnet } from "../devnet.js";
import { ENVIRONMENT, request, start } from "../processes.js";
import { run } from "../project.js";

const TRANSFERS_PER_SECOND = 200;
const SAMPLE_INTERVAL_MS = 5000;
const CATCH_UP_SECONDS_MAX = 180;
const { values: options } = parseArgs({
  options: { seconds: { type: "string", default: "60" }, "block-interval-ms": { type: "string", default: "1000" } },
});
const intervalMs = Number(options["block-interval-ms"]);
const devnet = await startDevnet(...(intervalMs > 0 ? ["--block-interval-ms", intervalMs] : []));
const ponderPort = await reservePorts();

const askPonder = (path) => fetch(`http://127.0.0.1:${ponderPort}${path}`);
const indexedBlock = async () => (await (await askPonder("/status")).json()).devnet.block;

async function askNode(method, ...params) {
  const { result, error } = await request(devnet.urls[0], method, ...params);
  assert.ifError(error);
  return result;
}

async function latestBlock() {
  const { number, timestamp } = await askNode("eth_getBlockByNumber", "latest", false);
  return { number: Number(number), timestamp: Number(timestamp) };
}

async function viewOf({ rpc }) {
  const metrics = await (await fetch(new URL("/metrics", rpc))).text();
  return Number(metrics.match(/^quorate_view (\d+)/m)[1]);
}

async function countTransfers(lastBlock) {
  let count = 0;
  for (let first = 0; first <= lastBlock; first += 10) {
    const blocks = { fromBlock: toQuantity(first), toBlock: toQuantity(Math.min(first + 9, lastBlock)) };
    count += (await askNode("eth_getLogs", { ...blocks, topics: [id("Transfer(address,address,uint256)")] })).length;
  }
  return count;
}

/** Starts Ponder in a copy of its project, because it keeps its database there. */
function startPonder() {
  const cwd = join(devnet.scratch, "ponder");
  cpSync(join(import.meta.dirname, "app"), cwd, { recursive: true });
  cpSync(join(import.meta.dirname, "package.json"), join(cwd, "package.json"));
  symlinkSync(join(import.meta.dirname, "node_modules"), join(cwd, "node_modules"));
  const env = { PATH: process.env.PATH, HOME: cwd, PONDER_RPC_URL_1337: devnet.urls[0], PONDER_TELEMETRY_DISABLED: "true" };
  return start("node_modules/.bin/ponder", ["start", "--schema", "test", "--hostname", "127.0.0.1", "--port", ponderPort], { cwd, env });
}

/** Runs the load, and prints Ponder's lag meanwhile. Returns the load generator's report. */
async function runLoad() {
  const load = ["--mix", "erc20", "--rate", TRANSFERS_PER_SECOND, "--duration", options.seconds, "--accounts", 100];
  const bench = run(PROGRAM, ["bench", "--json", "--network", devnet.directory, ...load], { env: ENVIRONMENT, timeout: 0 });
  const began = performance.now();
  for (;;) {
    const report = await Promise.race([bench, sleep(SAMPLE_INTERVAL_MS)]);
    const indexed = await indexedBlock();
    const latest = await latestBlock();
    const lag = `${latest.number - indexed.number} blocks and ${latest.timestamp - indexed.timestamp} s`;
    console.log(`timing: after ${Math.round((performance.now() - began) / 1000)} s, Ponder is ${lag} behind`);
    if (report) return JSON.parse(report);
  }
}

const ponder = startPonder();
try {
  await ponder.until("Ponder is ready", () => askPonder("/ready").then(({ ok }) => ok, () => false));
  const viewsBefore = await Promise.all(devnet.manifest.validators.map(viewOf));
  const began = performance.now();
  const first = await latestBlock();
  const report = await runLoad();
  const last = await latestBlock();
  const ended = performance.now();
  const views = await Promise.all(devnet.manifest.validators.map(viewOf));
  const viewChanges = Math.max(...views.map((view, index) => view - viewsBefore[index]));
  const [blocks, seconds] = [last.number - first.number, (ended - began) / 1000];
  console.log(`timing: ${Math.round(report.committed_per_s)} transfers/s, ${(blocks / seconds).toFixed(2)} blocks/s, ${viewChanges} view changes`);

  await ponder.until("Ponder has caught up", async () => (await indexedBlock()).number >= last.number, CATCH_UP_SECONDS_MAX);
  console.log(`timing: Ponder caught up ${((performance.now() - ended) / 1000).toFixed(1)} s after the load`);
  assert.ok(report.committed > 0);
  assert.equal(report.committed, report.submitted);
  const transfers = await countTransfers(last.number);
  assert.ok(transfers >= report.committed);
  assert.equal(await (await askPonder("/count")).json(), transfers);
  assert.equal(viewChanges, 0);
  // The margin allows for full blocks, which do not wait for the interval.
  assert.ok(blocks * intervalMs <= 1500 * (seconds + 1), `${blocks} blocks in ${seconds} s`);
} finally {
  await ponder.stop();
  await devnet.stop();
}
