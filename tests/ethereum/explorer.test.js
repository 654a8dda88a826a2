// Publishes the output of Hardhat, Foundry and solc, compiles it again, and reads the explorer's pages about it.

import assert from "node:assert/strict";
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { ContractFactory, JsonRpcProvider, Wallet } from "ethers";
import solc from "solc";
import { PROGRAM, startDevnet, until } from "./devnet.js";
import { Project, run } from "./project.js";

const devnet = await startDevnet("--validators", "1");
const project = new Project(devnet);
const api = devnet.manifest.validators[0].rpc;
const provider = new JsonRpcProvider(devnet.urls[0], undefined, { cacheTimeout: -1, pollingInterval: 100 });
const wallet = new Wallet(devnet.keys[0], provider);
after(async () => {
  provider.destroy();
  await devnet.stop();
});
writeFileSync(project.path("wallet.hex"), devnet.keys[0]);
await run(PROGRAM, ["keys", "import", "wallet.hex", "--out", "wallet.json"], { cwd: project.directory });

const contract = async (...args) =>
  JSON.parse(await run(PROGRAM, ["contract", ...args, "--rpc", api, "--json"], { cwd: project.directory }));
const publish = (address, ...args) => contract("publish", address, ...args, "--key", "wallet.json");
const verify = (address) =>
  contract("verify-source", address, "--solc", project.env.FOUNDRY_SOLC, "--genesis", join(devnet.directory, "genesis.json"));

async function deploy(abi, bytecode, ...args) {
  return (await new ContractFactory(abi, bytecode, wallet).deploy(...args)).waitForDeployment();
}

/** Waits until the text of a page has all `parts`. An overloaded node leaves out the parts that it cannot load. */
async function assertPage(path, ...parts) {
  let text = "";
  const isComplete = async () => {
    text = (await (await fetch(`${api}/explorer/${path}`)).text()).replace(/<[^>]*>/g, "");
    return parts.every((part) => text.includes(part));
  };
  await until("the page is complete", isComplete, 30).catch(() => assert.fail(`${path} lacks one of ${parts}: ${text}`));
}

/** Compiles one file, and writes the metadata of each contract to `<name>_meta.json`. */
function compile(content, settings = {}) {
  writeFileSync(project.path("Own.sol"), content);
  const outputSelection = { "*": { "*": ["abi", "metadata", "evm.bytecode.object"] } };
  const input = { language: "Solidity", sources: { "Own.sol": { content } }, settings: { ...settings, outputSelection } };
  const contracts = JSON.parse(solc.compile(JSON.stringify(input))).contracts["Own.sol"];
  for (const [name, { metadata }] of Object.entries(contracts)) writeFileSync(project.path(`${name}_meta.json`), metadata);
  return contracts;
}

test("Hardhat's artifacts decode calls, logs, errors and internal calls, and compile to the code", async () => {
  await project.shell("npx hardhat build");
  const [Token, Escrow] = ["Token", "Escrow"].map((name) => project.artifact(name));
  const token = await deploy(Token.abi, Token.bytecode);
  const escrow = await deploy(Escrow.abi, Escrow.bytecode, token.target);
  const path = (name) => `artifacts/contracts/${name}.sol/${name}.json`;
  await assert.rejects(publish(escrow.target, path("Token")), /does not match the metadata hash/);
  await assert.rejects(publish(wallet.address, path("Token")), /there is no contract/);
  await assert.rejects(verify(escrow.target), /nobody has published/);
  assert.equal((await publish(escrow.target, path("Escrow"))).check, "hash_matches");
  assert.equal((await publish(escrow.target, path("Escrow"))).entries_written, 0);

  await (await token.approve(escrow.target, 25n * 10n ** 17n)).wait();
  const opened = await (await escrow.open(wallet.address, wallet.address, 25n * 10n ** 17n, 2n ** 40n)).wait();
  const call = `open(seller: ${wallet.address}`;
  await assertPage(`transactions/${opened.hash}`, call, "Opened(id: 1", "2.5 EUR", "transferFrom(", "returned id: 1");
  const failed = await escrow.release(9, { gasLimit: 100_000 });
  await assert.rejects(failed.wait());
  await assertPage(`transactions/${failed.hash}`, "Reason: NotOpen(id: 9) ABI matches hash", "✗ execution reverted");
  await assertPage(`contracts/${token.target}/holders`, "2 holders", "999997.5 EUR");
  await assertPage(`contracts/${escrow.target}/source`, "Matches the hash in the code", "contract Escrow {");

  const verified = await verify(escrow.target);
  assert.deepEqual([verified.match, verified.proven, verified.immutables.map(BigInt)], ["exact", true, [BigInt(token.target)]]);
  await contract("unpublish", escrow.target, "--key", "wallet.json");
  await assertPage(`contracts/${escrow.target}/source`, "Nobody has published");
});

test("Foundry's artifacts find their sources, whatever the line endings, unless they have changed", async () => {
  await project.shell("forge build --out out contracts/Token.sol");
  const { abi, bytecode } = project.json("out/Token.sol/Token.json");
  const { target } = await deploy(abi, bytecode.object);
  const source = project.path("contracts/Token.sol");
  writeFileSync(source, readFileSync(source, "utf8").replaceAll("\n", "\r\n"));
  assert.equal((await publish(target, "out/Token.sol/Token.json")).check, "hash_matches");
  assert.equal((await verify(target)).match, "exact");
  const solcjs = join(import.meta.dirname, "node_modules/.bin/solcjs");
  assert.equal((await contract("verify-source", target, "--solc", solcjs)).match, "exact");
  appendFileSync(source, "// later");
  await assert.rejects(publish(target, "out/Token.sol/Token.json"), /Token.sol has changed/);
  assert.equal((await publish(target, "out/Token.sol/Token.json", "--abi-only")).check, "none");
  await assertPage(`contracts/${target}/source`, "Not checked", "function balanceOf(");
  const entries = await (await fetch(`${api}/v1/lists/data/${wallet.address}`)).json();
  assert.equal(entries.items.length, 2, "the entries of replaced and removed publications are deleted");
});

test("libraries and metadata of several IPFS blocks are verified", async () => {
  const content = `library Twice { function of_(uint a) external pure returns (uint) { return 2 * a; } }
    contract User { function f() external pure returns (uint) { return Twice.of_(1); } } // ${"x".repeat(270_000)}`;
  const { Twice, User } = compile(content, { metadata: { useLiteralContent: true } });
  const library = await deploy([], Twice.evm.bytecode.object);
  const user = await deploy(User.abi, User.evm.bytecode.object.replace(/__\$\w+\$__/g, library.target.slice(2)));
  for (const [name, { target }, libraries] of [
    ["Twice", library, {}],
    ["User", user, { "Own.sol:Twice": library.target.toLowerCase() }],
  ]) {
    assert.equal((await publish(target, `${name}_meta.json`)).check, "hash_matches");
    const verified = await verify(target);
    assert.deepEqual([verified.match, verified.libraries], ["exact", libraries]);
  }
});

test("a copied hash matches but does not compile, and other comments or no hash give a partial match", async () => {
  const returning = (number) => `/** @title Zürich 🏦 */ contract A { function f() external pure returns (uint) { return ${number}; } }`;
  const honest = compile(returning(0x1234)).A.evm.bytecode.object;
  writeFileSync(project.path("A_meta.json"), JSON.stringify(project.json("A_meta.json"), null, 2));
  const forged = await deploy([], honest.replace("611234", "614321"));
  assert.equal((await publish(forged.target, "A_meta.json")).check, "hash_matches");
  await assert.rejects(verify(forged.target), /the compiled code differs/);

  const { target } = await deploy([], honest);
  compile(`${returning(0x1234)} // another comment`);
  assert.equal((await publish(target, "A_meta.json", "--allow-mismatch")).check, "hash_differs");
  assert.equal((await verify(target)).match, "partial");
  writeFileSync(project.path("A_meta.json"), readFileSync(project.path("A_meta.json"), "utf8").replace('"name":"f"', '"name":"g"'));
  await publish(target, "A_meta.json", "--allow-mismatch");
  await assert.rejects(verify(target), /the published ABI is not/);

  const bare = await deploy([], compile(returning(1), { metadata: { appendCBOR: false } }).A.evm.bytecode.object);
  assert.equal((await publish(bare.target, "A_meta.json")).check, "none");
  assert.equal((await verify(bare.target)).match, "partial");
});
