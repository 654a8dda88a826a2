// Moves a chain with applications to four validators. The argument names the source, which is `anvil` or `geth`.
//
// The tests are the stages of one move, so each builds on the earlier ones.

import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { after, test } from "node:test";
import { ZeroHash, id, keccak256, toBeHex, toQuantity } from "ethers";
import { PROGRAM, until } from "../devnet.js";
import { request, start } from "../processes.js";
import { COMPLEX_APPLICATIONS, SIMPLE_APPLICATIONS } from "./applications.js";
import { Client, KEYS, deploy } from "./client.js";
import { createConsortium, quorate } from "./consortium.js";
import { TABLE, compiled } from "./contracts.js";
import { callViews, listViewCalls, readAccounts } from "./observations.js";
import { startRelay } from "./relay.js";
import { EVM_CHAIN_ID, FAUCETS, SOURCES, editDump } from "./sources.js";

assert.ok(process.argv[2] in SOURCES, "the source must be anvil or geth");
const scratch = mkdtempSync(join(tmpdir(), "quorate-move-"));
const source = await SOURCES[process.argv[2]](scratch);
const relay = await startRelay(source.url);
const consortium = await createConsortium(scratch);
const client = new Client(source.url);
const wallets = KEYS.map((key) => key.connect(client));
after(async () => {
  client.destroy();
  relay.stop();
  await Promise.all([source.stop(), consortium.stop()]);
  rmSync(scratch, { recursive: true });
});

function save(name, value) {
  writeFileSync(join(scratch, name), JSON.stringify(value));
  return join(scratch, name);
}

const replacements = { [FAUCETS[0]]: null, [FAUCETS[1]]: { balance: "123" } };
const replacedBalances = { [FAUCETS[0]]: 0n, [FAUCETS[1]]: 123n };
const choices = ["--replace", save("replace.json", replacements), "--role", `${KEYS[0].address}=admin`, "--name", "harbour"];
const applications = {};
/** The response with the source's latest block, and that block's number. */
let header, lastBlock;
/** The source's final accounts, the view calls, and their final results. */
let accounts, viewCalls, viewResults;
/** The stopped source's dump files, by format. */
let dumps;
/** The import from which the validators start, and the validators. */
let imported, nodes;

const fromNode = (url) => ["--source", url, "--block", lastBlock];
const fromTraces = (url) => [...fromNode(url), "--trace-from", source.genesis];
const fromDump = (file) => ["--state", file, "--header", save("header.json", header), "--evm-chain-id", EVM_CHAIN_ID];
const hasGenesis = (out) => ["genesis.json", "genesis.state"].some((file) => existsSync(join(out, file)));

async function runOnSource(deployers) {
  for (const [name, deployer] of Object.entries(deployers)) {
    applications[name] = await deployer(wallets, source);
    await applications[name].use();
  }
  header = await request(source.url, "eth_getBlockByNumber", "latest", false);
  lastBlock = Number(header.result.number);
}

/** Imports the source's latest block. */
async function importChain(options) {
  const { out, args } = consortium.prepareImport([...options, ...choices]);
  const result = await quorate(...args);
  const { block, block_hash, state_root, evm_chain_id } = result.import;
  assert.deepEqual([block, evm_chain_id].map(Number), [lastBlock, EVM_CHAIN_ID]);
  assert.deepEqual([block_hash, state_root], [header.result.hash, header.result.stateRoot]);
  return { out, ...result };
}

/** Checks that an import fails with a message, and creates no genesis. */
async function assertRefused(options, message) {
  const { out, args } = consortium.prepareImport(options);
  await assert.rejects(quorate(...args), ({ cause }) => message.test(cause.stdout + cause.stderr));
  assert.equal(hasGenesis(out), false);
}

/** Imports the running source in each way that it offers, and returns one of the equal results. */
async function importInEachWay(withTraces) {
  const readings = Object.entries(await source.liveReadings(lastBlock)).map(([name, options]) => [name, [...fromNode(source.url), ...options]]);
  if (withTraces) readings.push(["traces", fromTraces(source.url)]);
  let first;
  for (const [name, options] of readings) {
    const result = await importChain(options);
    first ??= result;
    assert.equal(result.chain_id, first.chain_id, name);
  }
  return first;
}

test("a rehearsal gives one chain id, however it reads the source", async () => {
  await runOnSource(SIMPLE_APPLICATIONS);
  imported = await importInEachWay(true);
});

test("an import that was killed resumes", async () => {
  await importChain(fromTraces(relay.url));
  const allCalls = relay.calls;
  const { out, args } = consortium.prepareImport([...fromTraces(relay.url), ...choices]);
  relay.reset(allCalls - 5);
  const interrupted = start(PROGRAM, args);
  await interrupted.until("the import has nearly finished", () => relay.held > 0);
  await interrupted.stop("SIGKILL");
  assert.equal(hasGenesis(out), false);

  relay.reset();
  assert.equal((await quorate(...args)).chain_id, imported.chain_id);
  assert.ok(relay.calls < allCalls, `the import repeated all ${allCalls} calls`);
});

test("the final state gives one chain id, however it is read", async () => {
  await runOnSource(COMPLEX_APPLICATIONS);
  accounts = await source.accounts();
  const contracts = Object.values(applications).flatMap((application) => application.contracts);
  viewCalls = listViewCalls(contracts, KEYS.slice(0, 3).map(({ address }) => address));
  viewResults = await callViews(client, viewCalls);

  imported = await importInEachWay(!source.hashesZeros);
  await source.stop();
  dumps = await source.dumps(lastBlock);
  for (const [name, file] of Object.entries(dumps)) {
    assert.equal((await importChain(fromDump(file))).chain_id, imported.chain_id, name);
  }
  assert.equal(Number(imported.import.contracts), accounts.filter(({ code }) => code !== "0x").length);
  assert.equal(Number(imported.import.slots), accounts.flatMap(({ slots }) => slots).filter(([, value]) => value !== ZeroHash).length);
});

test("a dump with one difference is detected", async (context) => {
  const contract = applications["a contract of 40 KB"].contracts[0].target;
  const keyOf = (dump, address) => Object.keys(dump).find((key) => key.toLowerCase() === address.toLowerCase());
  const storage = (dump) => dump[keyOf(dump, contract)].storage;
  // Clients differ in how they write a value, so the changes copy existing ones. Slot 0 is a count, and slot 1 a block number.
  const changes = {
    "a changed slot": (dump) => (storage(dump)[ZeroHash] = storage(dump)[toBeHex(1, 32)]),
    "a missing slot": (dump) => Reflect.deleteProperty(storage(dump), ZeroHash),
    "an added slot": (dump) => (storage(dump)[id("added")] = storage(dump)[ZeroHash]),
    "a changed balance": (dump) => (dump[keyOf(dump, contract)].balance = dump[keyOf(dump, KEYS[3].address)].balance),
    "a missing account": (dump) => Reflect.deleteProperty(dump, keyOf(dump, KEYS[3].address)),
  };
  for (const [format, file] of Object.entries(dumps)) {
    const copy = join(scratch, `edited-${basename(file)}`);
    editDump(file, copy, () => {});
    assert.equal((await importChain(fromDump(copy))).chain_id, imported.chain_id);
    for (const [name, change] of Object.entries(changes)) {
      editDump(file, copy, change);
      await context.test(`${name} in ${format}`, () => assertRefused([...fromDump(copy), ...choices], /state root/));
    }
  }
});

test("a balance that does not fit is reported unless it is replaced", async () => {
  await assertRefused(fromDump(Object.values(dumps)[0]), new RegExp(FAUCETS[0], "i"));
});

async function assertSameState() {
  const expected = accounts.map((account) => ({ ...account, balance: replacedBalances[account.address] ?? account.balance }));
  assert.deepEqual(await readAccounts(client, accounts), expected);
}

test("every validator has each balance, nonce, code and slot of the source", async () => {
  // geth gives each block a later second than its parent, so its last block can be ahead of the clock.
  await until("the time of the last block has come", () => Date.now() >= Number(header.result.timestamp) * 1000);
  nodes = await consortium.start(imported.out);
  for (const { url } of nodes) {
    client.url = url;
    await assertSameState();
  }
  assert.equal((await client.send("eth_getBlockByNumber", ["earliest", false])).number, toQuantity(lastBlock));
});

test("every view call has the same result", async () => {
  assert.ok(Object.values(viewResults).filter((result) => result.startsWith("0x")).length > 200);
  assert.deepEqual(await callViews(client, viewCalls), viewResults);
});

test("no transaction of the source can be replayed", async () => {
  assert.ok(client.sent.length > 40);
  for (const [index, signed] of client.sent.entries()) {
    const { error } = await request(nodes[index % nodes.length].url, "eth_sendRawTransaction", signed);
    assert.match(error?.message ?? "accepted", /nonce too low/);
  }
  await assertSameState();
});

for (const name of Object.keys({ ...SIMPLE_APPLICATIONS, ...COMPLEX_APPLICATIONS })) {
  test(`the same client continues with ${name}`, () => applications[name].use());
}

test("a new contract of 40 KB is deployed, in a block whose number continues the source's", async () => {
  const contract = await deploy(compiled("Large"), wallets[0]);
  assert.equal(await contract.digest(), keccak256(TABLE));
  const [first, next] = await Promise.all([lastBlock, lastBlock + 1].map((number) => client.getBlock(number)));
  assert.equal(next.parentHash, first.hash);
  assert.ok(next.timestamp >= Number(header.result.timestamp));
});
