// Lets tests that were written for a development network use a real one. It never invents a result or a state.

const { setTimeout: sleep } = require("node:timers/promises");

const RECEIPT_SECONDS = 30;
const URLS = process.env.SUITE_URLS.split(" ");

/** Returns the error for a method that only development networks have. exceptions.tsv matches its text. */
const developmentMethod = (name) => new Error(`needs the development method ${name}`);

let validator = 0;
let sentCount = 0;
let lastBlock = 0;
let queue = Promise.resolve();

/** Sends a JSON-RPC request to the current validator. */
async function request(method, params = []) {
  if (/^(evm|hardhat)_/.test(method)) throw developmentMethod(method);
  const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
  const response = await fetch(URLS[validator], { method: "POST", headers: { "content-type": "application/json" }, body });
  const { result, error } = await response.json();
  if (error) throw Object.assign(new Error(error.message), error);
  return result;
}

async function poll(what, read) {
  const deadline = Date.now() + RECEIPT_SECONDS * 1000;
  while (Date.now() < deadline) {
    const value = await read();
    if (value) return value;
    await sleep(5);
  }
  throw new Error(`timed out waiting for ${what}`);
}

/** Waits for a transaction's receipt. If it failed, repeats it as a call, which throws the revert reason. */
async function awaitCommit(hash) {
  const receipt = await poll(`the receipt of ${hash}`, () => request("eth_getTransactionReceipt", [hash]));
  lastBlock = Number(receipt.blockNumber);
  if (receipt.status === "0x1") return hash;
  const { from, to, gas, value, input } = await request("eth_getTransactionByHash", [hash]);
  await request("eth_call", [{ from, to, gas, value, data: input }, "latest"]);
  throw new Error(`transaction ${hash} failed, but the same call succeeds`);
}

/** Runs `send`, which returns a transaction's hash, after all earlier ones. Waits for the commit, as automining does. */
function transact(send) {
  sentCount += 1;
  const done = queue.then(send).then(awaitCommit);
  queue = done.catch(() => {});
  return done;
}

let loaded;

/** Replaces snapshots: runs the fixture again on the next validator, unless nothing was sent since its last run. */
async function loadFixture(fixture, run = fixture) {
  if (loaded?.fixture === fixture && loaded.sentCount === sentCount) return loaded.value;
  await queue;
  validator = (validator + 1) % URLS.length;
  await poll("the next validator", async () => Number(await request("eth_blockNumber")) >= lastBlock);
  const value = await run();
  loaded = { fixture, value, sentCount };
  return value;
}

module.exports = { developmentMethod, loadFixture, request, transact };
