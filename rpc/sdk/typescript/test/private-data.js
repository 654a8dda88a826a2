// Private data through the TypeScript layer. tests/sdk/test_private.py starts the devnet and runs these tests.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { resolve } from "node:path";
import { test } from "node:test";
import { inspect } from "node:util";
import { Client, InvalidInput, NotFound, Signer, TransactionFailed, Unavailable, UnexaminedRecord, Unverified, steps } from "quorate";

const home = process.env.QUORATE_DEVNET;
const genesis = `${home}/genesis.json`;
const { organisations } = JSON.parse(readFileSync(`${home}/devnet.json`, "utf8")).private;
const client = new Client(process.env.QUORATE_RPC, { genesis });
const [seller, buyer] = organisations.map((one) => client.vault({ url: one.rpc, token: readFileSync(resolve(home, one.token_file), "utf8") }));
const me = client.account(await Signer.fromFile(resolve(home, organisations[0].key_file)));

const members = organisations.slice(0, 2);
const terms = {
  name: "typescript",
  version: 1,
  members: members.map((one) => ({ organisation: one.id, writes: true, since_ms: 0 })),
  copies: 2,
  erasers: 2,
  lifetime_ms: 0,
  until_ms: Date.now() + 3_600_000,
};
const signed = await Promise.all(members.map(async (one) => client.signTerms(terms, await Signer.fromFile(resolve(home, one.identity_file), { identity: true }))));
const { collection } = signed[0];
await me.send([steps.setCollection({ collection, terms, signatures: signed.map((one) => one.signature) })]);
const [mine, theirs] = [seller.collection(collection), buyer.collection(collection)];

async function all(items) {
  const found = [];
  for await (const item of items) found.push(item);
  return found;
}

test("a record is shared, disclosed, replaced and erased", async () => {
  const fields = { address: "Zürich", scan: Uint8Array.from({ length: 20_000 }, (_, index) => index), ["__proto__"]: "secret" };
  const { commitment, step } = await mine.put(fields, { actor: me });
  const pending = await theirs.recordOf(step);
  assert.deepEqual([pending.commitment, pending.state, pending.fields], [commitment, "pending", fields]);
  assert.deepEqual(pending.bytes("address"), new TextEncoder().encode("Zürich"));
  assert.throws(() => pending.text("scan"), InvalidInput);
  assert.throws(() => pending.text("toString"), NotFound);
  await me.send([step]);

  const proof = await theirs.disclose(commitment, ["address"], { receipts: true });
  const disclosure = proof.verifyDisclosure(genesis, { collection });
  const [disclosed] = disclosure.records;
  assert.deepEqual([disclosed.fields, disclosed.hidden, disclosed.transaction.receipts.length], [{ address: "Zürich" }, 2, 2]);
  assert.throws(() => proof.verifyDisclosure(genesis, { collection: commitment }), Unverified);
  for (const value of [pending, disclosure, proof, mine]) {
    assert.doesNotMatch(inspect(value, { depth: null }) + JSON.stringify(value), /Zürich|secret|Uint8Array/);
  }

  const next = await mine.write(me, { address: "Basel" }, { replaces: commitment });
  const stale = me.send([steps.requirePrivate({ collection, commitment })]);
  await assert.rejects(stale, (error) => error instanceof TransactionFailed && error.reason === "record_not_current");
  assert.equal((await mine.erase(commitment)).step, undefined);
  await me.send([(await theirs.erase(commitment)).step]);
  const [erased, match] = await all(theirs.search({ address: "Basel" }));
  assert.ok(erased instanceof UnexaminedRecord);
  assert.deepEqual([erased.state, match.commitment], ["erased", next.commitment]);
  assert.deepEqual((await all(theirs.list({ current: true }))).map((one) => one.text("address")), ["Basel"]);
  assert.equal((await client.call("collection_record", { collection, commitment })).erased, true);
  assert.equal((await mine.status()).name, "typescript");
});

test("bad input is refused without repeating a field", async () => {
  for (const fields of [{ secret: 4711.5 }, { ["secret".repeat(20)]: "" }, new Map([["secret", ""]]), "secret", {}]) {
    await assert.rejects(mine.put(fields, { actor: me }), (error) => error instanceof InvalidInput && !/secret|4711/.test(inspect(error)));
  }
  await assert.rejects(client.call("private_status"), InvalidInput);
  assert.throws(() => client.vault({ url: "http://vault.example", token: "token" }), InvalidInput);
});

test("a vault follows no redirect", async () => {
  const paths = [];
  const server = createServer((request, response) => {
    paths.push(request.url);
    response.writeHead(307, { location: "/elsewhere", connection: "close" }).end();
  });
  await new Promise((listening) => server.listen(Number(process.env.SPARE_PORT), "127.0.0.1", listening));
  const vault = client.vault({ url: `http://127.0.0.1:${process.env.SPARE_PORT}`, token: "token" });
  await assert.rejects(vault.collection(collection).put({ a: "b" }, { actor: me }), Unavailable).finally(() => server.close());
  assert.deepEqual(paths, ["/"]);
});
