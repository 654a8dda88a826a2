// Looks transactions up on all nodes of a devnet: by the hashes that go-ethereum computes, and while they are pending.

import assert from "node:assert/strict";
import { resolve } from "node:path";
import { test } from "node:test";
import { JsonRpcProvider, Wallet } from "ethers";
import { startDevnet, until } from "./devnet.js";
import { Native } from "./native.js";
import { run } from "./project.js";

test("go-ethereum finds every receipt exactly once, on every node", async (context) => {
  await run("go", ["build", "-o", "../geth-scan", "./scan"], { cwd: "clients" });
  const devnet = await startDevnet();
  const provider = new JsonRpcProvider(devnet.urls[0], undefined, { cacheTimeout: -1, pollingInterval: 50 });
  context.after(async () => {
    provider.destroy();
    await devnet.stop();
  });
  const native = new Native(devnet.directory, devnet.manifest.validators[0].rpc);
  const wallet = new Wallet(devnet.keys[0], provider);
  const [first, second] = devnet.manifest.accounts;
  const secondKey = resolve(devnet.directory, second.key_file);
  const created = await native.tx(native.admin, "create-asset", "--symbol", "CRATE", "--decimals", 0, "--supply", 100);
  const { asset } = created.receipt.events[0];
  // The two accounts use the same nonces, so only the signature's fields tell their transactions apart.
  for (let round = 0; round < 3; round += 1) {
    await native.tx(native.admin, "transfer", "--asset", asset, "--to", second.address, "--amount", 2);
    await native.tx(secondKey, "transfer", "--asset", asset, "--to", first.address, "--amount", 1);
    await (await wallet.sendTransaction({ to: wallet.address, type: round })).wait();
  }
  await native.tx(native.admin, "call", "--to", wallet.address, "--input", "0x01", "--gas", 50_000);

  const last = await provider.getBlockNumber();
  for (const url of devnet.urls) {
    const node = new JsonRpcProvider(url);
    await until("the node has the last block", async () => (await node.getBlockNumber()) >= last);
    node.destroy();
    assert.equal((await run(resolve("geth-scan"), [url])).trim(), "8 3");
  }
});

test("a node shows a transaction that another node has accepted, and its replacement", async (context) => {
  const devnet = await startDevnet();
  const providers = devnet.urls.map((url) => new JsonRpcProvider(url, undefined, { cacheTimeout: -1, pollingInterval: 50 }));
  context.after(async () => {
    providers.forEach((provider) => provider.destroy());
    await devnet.stop();
  });
  const [here, there] = providers.map((provider) => new Wallet(devnet.keys[0], provider));
  const everywhere = ({ hash }) =>
    Promise.all(providers.map((provider) => until("the node has the transaction", () => provider.getTransaction(hash))));
  const payee = Wallet.createRandom().address;
  await everywhere(await here.sendTransaction({ to: payee, value: 1000, nonce: 1 }));
  const cancellation = await there.sendTransaction({ to: there.address, nonce: 1, gasPrice: 1 });
  await everywhere(cancellation);
  await here.sendTransaction({ to: here.address, nonce: 0 });
  await cancellation.wait();
  assert.equal(await providers[1].getBalance(payee), 0n);
});
