// The SDK's contract functions and its EIP-1193 provider, without any Ethereum library.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { test } from "node:test";
import { Client, InvalidInput, Rejected, Signer, TransactionFailed, Unverified } from "quorate";
import { WALLET, abi, admin, artifact, asset, bytecode, client, ethereum, funded, genesis, token, url } from "./setup.js";

const LIMIT = 2n ** 200n + 1n;
const ESCROW = "0x51756f7261746500000000000000000000000002";

test("a token refuses an amount of another asset", () => {
  assert.ok(token.step("transfer", [WALLET, asset.units(5n)]));
  assert.throws(() => token.step("transfer", [WALLET, client.native.units(5n)]), /the token of another asset/);
});

test("the SDK deploys, calls, decodes and proves with exact values", async () => {
  const { contract: vault } = await admin.deploy(artifact, [admin, LIMIT], { salt: 5n });
  const note = { text: "a text that is too long for one storage slot", change: -(2n ** 100n) - 1n, tag: "0x01020304" };
  const receipt = await admin.send([vault.step("deposit", [LIMIT], { value: 1n }), vault.step("write", ["7", { ...note, tag: Uint8Array.of(1, 2, 3, 4) }, [1]])]);
  const [deposited, noted] = vault.logs(receipt);
  assert.deepEqual([deposited.args, noted.args.note, noted.args.numbers], [{ holder: admin.address.evm, amount: LIMIT }, note, [1n]]);
  assert.deepEqual([await vault.read("mine", [], { from: admin }), await vault.read("notes", ["7"]), (await vault.variable("notes", ["7"])).value], [LIMIT, note, note]);
  for (const [gas, kind] of [[undefined, Rejected], [100_000, TransactionFailed]]) {
    const error = await admin.call(vault, "deposit", [LIMIT + 1n], { gas }).catch((thrown) => thrown);
    assert.ok(error instanceof kind, error);
    assert.deepEqual([error.revert.args, vault.revert(error).name], [{ amount: LIMIT + 1n, limit: LIMIT }, "TooLarge"]);
  }
  assert.throws(() => vault.step("deposit", [2 ** 60]), InvalidInput);
  await assert.rejects(admin.call(vault, "deposit", [1n], { idempotency_key: "a" }), InvalidInput);

  const [proof, claim] = [await vault.proveVariable("balances", [admin]), { address: vault, layout: artifact, name: "balances" }];
  assert.equal(proof.verifyVariable(genesis, { ...claim, keys: [admin] }).value, LIMIT);
  assert.throws(() => proof.verifyVariable(genesis, { ...claim, keys: [WALLET] }), Unverified);
  assert.equal((await vault.proveCode()).verifyCode(genesis, { address: vault }).code, artifact.deployedBytecode);
  assert.deepEqual((await receipt.proof()).verifyLogs(genesis, { address: { address: vault.address }, abi: process.env.VAULT }).logs, [deposited, noted]);
  assert.equal((await token.proveVariable("totalSupply")).verifyVariable(genesis, { address: asset, name: "totalSupply" }).value, 1000n);
});

test("the provider deploys, reports the address and returns revert data", async () => {
  const me = await funded();
  const { request } = me.provider();
  const send = (transaction) => request({ method: "eth_sendTransaction", params: [{ from: me.address.evm, ...transaction }] });
  const creation = (limit) => ({ data: bytecode + [me.address.evm.slice(2), limit].map((word) => word.padStart(64, "0")).join("") });
  const hash = await send(creation("9"));
  let receipt = null;
  while (receipt === null) receipt = await request({ method: "eth_getTransactionReceipt", params: [hash] });
  const vault = client.contract(receipt.contractAddress, abi);
  assert.deepEqual([await request({ method: "eth_accounts" }), await vault.read("limit")], [[await vault.read("owner")], 9n]);
  await assert.rejects(send(creation("0")), { code: 3, message: "execution reverted: no limit" });
  await assert.rejects(send({ to: vault.address, data: `0x${vault.step("deposit", [10]).input}` }), { code: 3, data: /^0x.{8}0+a0+9$/ });
  await assert.rejects(request({ method: "personal_sign", params: ["0x00", me.address.evm] }), { code: 4200 });
});

test("the provider rejects what a native transaction cannot do", async () => {
  const { request } = admin.provider();
  for (const [fields, message] of [
    [{ from: WALLET }, /sends only for/],
    [{ nonce: "0x1" }, /Remove `nonce`/],
    [{ chainId: "0x1" }, /chain id 1, but/],
    [{ value: `0x1${"0".repeat(32)}` }, /`value` is malformed or too large/],
    [{ to: "" }, /`to` is malformed/],
    [{ data: "0x00", input: "0x01" }, /differ/],
    [{ authorizationList: [{}] }, /does not support/],
    [{ to: ESCROW, value: "0x1" }, /needs protocol version 4/],
    [{ to: ESCROW, value: "0x1", gas: "0x10000" }, /needs protocol version 4/],
  ]) {
    await assert.rejects(request({ method: "eth_sendTransaction", params: [{ to: WALLET, ...fields }] }), { code: -32003, message });
  }
  await assert.rejects(request({ method: "eth_mine" }), { code: -32601 });
  await assert.rejects(new Client(url).account(Signer.generate()).provider().request({ method: "eth_chainId" }), /option `ethereum`/);
  assert.throws(() => new Client(url, { ethereum: ethereum.replace("http://", "") }), InvalidInput);
});

test("a token in the Ethereum URL is sent unchanged and appears in no error", async (context) => {
  const paths = [];
  const gateway = createServer((request, response) => {
    paths.push(request.url);
    response.writeHead(502, { connection: "close" }).end("Bad Gateway");
  });
  context.after(() => gateway.close());
  await once(gateway.listen(Number(process.env.SPARE_PORT), "127.0.0.1"), "listening");
  const provider = new Client(url, { ethereum: `http://127.0.0.1:${process.env.SPARE_PORT}/secret` }).account(Signer.generate()).provider();
  const error = await provider.request({ method: "eth_chainId" }).catch((thrown) => thrown);
  assert.deepEqual([paths, error.code, /502/.test(error.message), /secret/.test(error.message)], [["/secret"], 4900, true, false]);
});
