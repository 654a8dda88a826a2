// The entry point for pages that only read, against a devnet and a node that lies.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { test } from "node:test";
import { Client, InvalidInput as SdkInvalidInput, Signer } from "quorate";
import { InvalidInput, NotFound, Reader, Unavailable, Unverified } from "quorate/reader";

const home = process.env.QUORATE_DEVNET;
const genesis = readFileSync(`${home}/genesis.json`, "utf8");
const url = process.env.QUORATE_RPC;
const client = new Client(url, { genesis });
const { address } = Signer.generate();
const payee = address.hex;
const payer = client.account(await Signer.fromFile(`${home}/accounts/demo-2.json`));
const receipt = await payer.transfer(address, client.native.amount("7"));

/** Starts a node that changes each request and the text of its response. */
async function liar(context, changeParams, changeResponse) {
  const server = createServer(async (request, response) => {
    const call = await new Response(request).json();
    const body = JSON.stringify({ ...call, params: changeParams(call.params) });
    response.end(changeResponse(await (await fetch(url, { method: "POST", headers: { "content-type": "application/json" }, body })).text()));
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  context.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${server.address().port}`;
}

test("a reader verifies the state, an absence, a receipt and a proof file", async () => {
  const reader = new Reader(url, { genesis });
  assert.equal((await reader.read("tx", { id: receipt.id })).height, receipt.height);
  assert.equal((await reader.read("account", { address: payee })).value.balances[0].amount, "7");
  assert.equal((await reader.read("account", { address: payee, height: receipt.height - 1 })).value, null);
  assert.equal((await reader.verify((await receipt.proof()).content)).method, "tx");
  await assert.rejects(reader.read("tx", { id: "00".repeat(32) }), NotFound);
  await assert.rejects(reader.read("status"));
  await assert.rejects(reader.verify("{}"), Unverified);
  await assert.rejects(new Reader(url, { genesis: "{}" }).read("account", { address: payee }), InvalidInput);
  assert.equal(InvalidInput, SdkInvalidInput);
});

test("a reader rejects a changed, foreign, old or empty response, and moves on to the next node", async (context) => {
  const same = (value) => value;
  for (const [changeParams, changeResponse, error] of [
    [same, (text) => text.replace('"amount":"7"', '"amount":"8"'), Unverified],
    [(params) => ({ ...params, address: payer.address.hex }), same, Unverified],
    [(params) => ({ ...params, min_height: undefined, height: receipt.height - 1 }), same, Unverified],
    [same, () => JSON.stringify({ error: { message: "no such account", data: { reason: "not_found" } } }), Unverified],
    [same, () => "null", Unavailable],
  ]) {
    const lying = await liar(context, changeParams, changeResponse);
    const params = { address: payee, min_height: receipt.height };
    await assert.rejects(new Reader(lying, { genesis }).read("account", params), error);
    assert.equal((await new Reader([lying, url], { genesis }).read("account", params)).value.balances[0].amount, "7");
  }
});

test("the latest state is never older than a proof file that the reader has verified", async (context) => {
  const lying = await liar(context, (params) => ({ ...params, min_height: undefined, height: receipt.height - 1 }), (text) => text);
  const reader = new Reader(lying, { genesis });
  assert.equal((await reader.read("account", { address: payee })).value, null);
  await reader.verify((await receipt.proof()).content);
  await assert.rejects(reader.read("account", { address: payee }), Unverified);
});

test("the latest block is never older than one that the reader has seen", async (context) => {
  const lying = await liar(context, (params) => ({ ...params, height: 1 }), (text) => text);
  const reader = new Reader(lying, { genesis });
  assert.equal((await reader.read("header")).height, 1);
  await reader.verify((await (await payer.transfer(payer.address, client.native.amount("1"))).proof()).content);
  await assert.rejects(reader.read("header"), /older than a block that was seen before/);
});

test("a reader's token needs TLS, loopback or the option", () => {
  for (const exposed of ["http://node.invalid", "http://127.0.0.1.invalid"]) {
    assert.throws(() => new Reader([url, exposed], { genesis, token: "secret" }), /plain HTTP/);
    assert.ok(new Reader(exposed, { genesis, token: "secret", allowHttpToken: true }));
  }
  assert.ok(new Reader([url, "https://node.invalid", "http://[::1]:1"], { genesis, token: "secret" }));
});
