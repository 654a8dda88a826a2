// Lets tests that were written for a development network use a real one. It never invents a result or a state.

const { once } = require("node:events");
const http = require("node:http");
const { json } = require("node:stream/consumers");
const { setTimeout: sleep } = require("node:timers/promises");

const RECEIPT_SECONDS = 30;
const URLS = process.env.SUITE_URLS.split(" ");

/** Returns the error for a method that only development networks have. exceptions.tsv matches its text. */
const developmentMethod = (name) => new Error(`needs the development method ${name}`);

let validator = 0;
let sentCount = 0;
let lastBlock = 0;
let queue = Promise.resolve();
let isPaced = false;

/** Sets whether each block must have a later second than its parent, as on Hardhat's network. That takes real time. */
const setPaced = (value) => (isPaced = value);

/** Sends a JSON-RPC request to the current validator. */
async function request(method, params = []) {
  if (/^(evm|hardhat)_/.test(method)) throw developmentMethod(method);
  const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
  const sent = http.request(URLS[validator], { method: "POST", headers: { "content-type": "application/json" } }).end(body);
  const [response] = await once(sent, "response");
  const { result, error } = await json(response);
  if (error) throw Object.assign(new Error(error.message), error);
  return result;
}

async function poll(what, read) {
  const deadline = Date.now() + RECEIPT_SECONDS * 1000;
  for (let pauseMs = 5; Date.now() < deadline; pauseMs *= 1.3) {
    const value = await read();
    if (value) return value;
    await sleep(pauseMs);
  }
  throw new Error(`timed out waiting for ${what}`);
}

/** Waits for a transaction's receipt. If it failed, repeats it as a call, which throws the revert reason. */
async function awaitCommit(hash) {
  const receipt = await poll(`the receipt of ${hash}`, () => request("eth_getTransactionReceipt", [hash]));
  lastBlock = Number(receipt.blockNumber);
  if (isPaced) await sleep(1005 - (Date.now() % 1000));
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

module.exports = { developmentMethod, loadFixture, request, setPaced, transact };
