// The TypeScript layer against a devnet. tests/sdk/check.sh starts it and runs these tests.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { after, test } from "node:test";
import { Client, InvalidInput, NotFound, Proof, Signer, SignerFailed, TransactionFailed, Unverified, steps } from "quorate";

const home = process.env.QUORATE_DEVNET;
const client = new Client(process.env.QUORATE_RPC, { genesis: `${home}/genesis.json` });
const admin = client.account(await Signer.fromFile(`${home}/accounts/demo-1.json`));
const unit = (amount) => client.native.amount(amount);
const directory = mkdtempSync(`${tmpdir()}/quorate-`);
after(() => rmSync(directory, { recursive: true }));

async function funded(signer = Signer.generate()) {
  await admin.transfer(signer, unit("100"));
  return client.account(signer);
}

test("a key that WebCrypto does not export pays once for each idempotency key", async () => {
  const me = await funded(await Signer.fromCryptoKeyPair(await crypto.subtle.generateKey("Ed25519", false, ["sign", "verify"])));
  const pay = () => me.transfer(admin, unit("5"), { memo: "Zürich", idempotencyKey: "INV-7" });
  const [first, again] = [await pay(), await pay()];
  assert.deepEqual([again.id, again.repeated, first.movements[0].memo], [first.id, true, "Zürich"]);
  assert.equal((await me.balance(client.native)).decimal, "95");
  assert.equal((await first.proof()).verify(`${home}/genesis.json`).value.id, first.id);
  assert.equal((await me.paymentStatus("INV-7")).status, "committed");
});

test("errors have their class, reason and retry flags", async () => {
  const me = await funded();
  const [paid, failed] = await me.sendMany(["1", "1000"].map((amount) => ({ steps: [steps.transfer({ to: admin, amount: unit(amount) })] })));
  assert.ok(paid.succeeded && failed instanceof TransactionFailed && failed.retrySafe && !failed.temporary);
  assert.equal(failed.reason, "insufficient_balance");
  await assert.rejects(client.call("account", { address: Signer.generate() }), NotFound);
  const broken = new Signer(me.address.hex, () => Promise.reject(new Error("the HSM is away")));
  await assert.rejects(client.account(broken).transfer(admin, unit("1")), (error) => error instanceof SignerFailed && /away/.test(error.message));
});

test("mistakes of JavaScript are rejected and not ignored", async () => {
  assert.throws(() => client.native.amount(5), InvalidInput);
  assert.throws(() => client.account(Signer.fromFile(`${home}/accounts/demo-1.json`)), InvalidInput);
  assert.throws(() => steps.transfer({ to: admin, amount: unit("1"), acter: admin }), InvalidInput);
  await assert.rejects(admin.transfer(admin, unit("1"), { idempotency_key: "INV-7" }), InvalidInput);
  await assert.rejects(admin.transfer(admin, unit("1"), { validUntil: 2 ** 60 }), InvalidInput);
});

test("events resume from a file and end at a signal", async () => {
  const me = await funded();
  for (const memo of ["a", "b"]) await me.transfer(admin, unit("1"), { memo });
  const stop = new AbortController();
  const follow = () => client.events({ account: me, checkpoint: `${directory}/cursor`, signal: stop.signal });
  const take = async (stream) => [(await stream.next()).value, (await stream.next()).value].map((event) => event.movements[0].memo);
  assert.deepEqual(await take(follow()), ["", "a"]);
  const resumed = follow();
  assert.deepEqual(await take(resumed), ["a", "b"]);
  setTimeout(() => stop.abort(), 50);
  await assert.rejects(resumed.next(), { name: "AbortError" });
});

test("an encrypted key file needs its passphrase", async () => {
  const signer = Signer.generate();
  signer.save(`${directory}/key.json`, "secret");
  assert.ok((await Signer.fromFile(`${directory}/key.json`, { passphrase: "secret" })).address.equals(signer));
  await assert.rejects(Signer.fromFile(`${directory}/key.json`, { passphrase: "wrong" }), SignerFailed);
});

test("a statement is verified online and offline, and lists have all their pages", async () => {
  const me = await funded();
  const receipts = [await me.transfer(admin, unit("5"), { memo: "Zürich" }), await me.transfer(admin, unit("7"))];
  const whole = await client.statement(me);
  assert.deepEqual(whole.movements.map((line) => [line.credit, line.balance.decimal, line.memo]), [[true, "100", ""], [false, "95", "Zürich"], [false, "88", ""]]);
  assert.deepEqual([whole.verified, whole.periodEnded, whole.unproven.length], [true, false, 1]);

  const [from, to] = whole.movements.slice(1).map((line) => new Date(line.timestampMs));
  const part = await client.statement(me, { from, to });
  assert.deepEqual([part.opening.decimal, part.closing.decimal, part.periodEnded], ["100", "95", true]);
  const proof = await client.proof("statement", { address: me, from: from.toISOString(), to: to.toISOString() });
  assert.deepEqual(proof.verifyStatement(`${home}/genesis.json`), part);
  const forged = new Proof(new TextEncoder().encode(String(proof).replace('"amount": "5"', '"amount": "4"')));
  assert.throws(() => forged.verifyStatement(`${home}/genesis.json`), Unverified);
  assert.equal((await client.balance(me, client.native, { height: await client.heightAt(from) })).decimal, "95");
  await assert.rejects(client.statement(me, { since: from }), InvalidInput);
  await assert.rejects(client.statement(me, { from: new Date("soon") }), InvalidInput);

  const ids = [];
  for await (const row of client.list("list_transactions", { sender: me, order: "asc", limit: 1 })) ids.push(row.id);
  assert.deepEqual(ids, receipts.map((receipt) => receipt.id));
});

test("a first signature for a stranger's organisation is refused on a chain without explicit consent", async () => {
  const url = process.env.QUORATE_VERSION_3_RPC;
  const [key, organisation, sponsor] = [Signer.generate(), Signer.generate().publicKey, await Signer.fromFile(process.env.QUORATE_VERSION_3_KEY)];
  const consenting = new Client(url, { consent: organisation });
  const admin = consenting.account(sponsor);
  const payment = [steps.transfer({ to: admin, amount: unit("1") })];
  const asParty = [steps.transfer({ to: admin, amount: unit("1"), actor: key })];
  await admin.send([
    steps.registerOrganisation({ organisation, name: "stranger" }),
    steps.registerAccount({ account: key, organisation, roles: ["member"] }),
    steps.transfer({ to: key, amount: unit("100") }),
  ]);
  const file = await (await admin.prepare(asParty)).sign(key);
  const strict = new Client(url);
  for (const attempt of [() => strict.account(key).send(payment), () => strict.submit(file)]) {
    await assert.rejects(attempt, { name: "InvalidInput", reason: "consent_refused" });
  }
  const [inBatch] = await strict.account(sponsor).sendMany([{ steps: asParty, coSigners: [key] }]);
  assert.equal(inBatch.reason, "consent_refused");
  const call = { to: `0x${"11".repeat(20)}`, gas: "0x186a0" };
  await assert.rejects(strict.account(key).provider().request({ method: "eth_sendTransaction", params: [call] }), /gives its consent/);
  await consenting.account(key).prepare(payment);
  await consenting.submit(file);
  await strict.account(key).send(payment, { sponsor, coSigners: [sponsor] });
});

test("approvals are counted, merged and removed", async () => {
  const [me, other] = [await funded(), Signer.generate()];
  await funded(other);
  const file = await me.prepare([steps.transfer({ to: me, amount: unit("1"), actor: other })]);
  assert.deepEqual((await client.approvals(file)).accounts.map(({ weight }) => weight), [1, 0]);
  await assert.rejects(client.approve(file, Signer.generate()), InvalidInput);
  const copy = await client.approve(file.removeSignature(me), other);
  assert.deepEqual(copy.content.signers, [other.publicKey]);
  assert.ok((await client.submit(copy.merge(file))).succeeded);
});

test("a proof in UTF-16 is saved unchanged and privately", () => {
  const [original, copy] = [`${directory}/original.proof`, `${directory}/copy.proof`];
  writeFileSync(original, '\ufeff{}', "utf16le");
  Proof.load(original).save(copy);
  assert.deepEqual([readFileSync(copy), statSync(copy).mode & 0o777], [readFileSync(original), 0o600]);
});
