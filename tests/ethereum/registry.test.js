// An unchanged Ethereum library estimates, sends and traces calls of the registry, which is native code.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { Contract, JsonRpcProvider, Wallet, ZeroHash } from "ethers";
import { startDevnet } from "./devnet.js";
import { Native } from "./native.js";

const REGISTRY = "0x51756f7261746500000000000000000000000001";
const ABI = readFileSync(`${process.env.QUORATE_ROOT}/chain/types/src/contracts/registry.abi.json`, "utf8");

test("an admin admits a wallet with one Ethereum call", async (context) => {
  const devnet = await startDevnet("--validators", 1);
  const provider = new JsonRpcProvider(devnet.urls[0], undefined, { cacheTimeout: -1, pollingInterval: 100 });
  context.after(async () => {
    provider.destroy();
    await devnet.stop();
  });
  const native = new Native(devnet.directory, devnet.manifest.validators[0].rpc);
  const admin = new Wallet(devnet.keys[0], provider);
  await native.tx(native.admin, "set-roles", "--address", admin.address, "--role", "admin");
  const registry = new Contract(REGISTRY, ABI, admin);
  const customer = Wallet.createRandom().address;

  const receipt = await (await registry.admit(customer)).wait();
  assert.deepEqual([receipt.logs[0].eventName, ...receipt.logs[0].args], ["Admitted", customer, ZeroHash]);
  assert.deepEqual((await native.cli("query", "account", customer)).roles, ["member"]);
  const trace = await provider.send("debug_traceTransaction", [receipt.hash, { tracer: "callTracer" }]);
  assert.deepEqual([trace.to, BigInt(trace.gasUsed), trace.error], [REGISTRY, receipt.gasUsed, undefined]);

  await assert.rejects(registry.admit(customer), ({ info }) => /already exists/.test(info.error.message));
  await assert.rejects(registry.consent.staticCall(ZeroHash), ({ revert }) => revert.name === "WrongOrganisation");
});
