// Uses a hold of a controlled asset on a chain with explicit consent. `tests/sdk/test_version_4.py` runs it, and expects no warning.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { Client, Signer, encoding, steps } from "quorate";
import { Reader } from "quorate/reader";

const { QUORATE_DEVNET: home, QUORATE_RPC: url, ETH_RPC_URL: ethereum } = process.env;
const genesis = readFileSync(`${home}/genesis.json`);
const client = new Client(url, { genesis, ethereum, consent: "refuse" });
const key = await Signer.fromFile(`${home}/accounts/demo-1.json`);
const issuer = client.account(key);
const bob = Signer.generate();
const organisation = Signer.generate().address.hex;
const id = encoding.assetId("NOTE", issuer);
await issuer.send([
  steps.registerOrganisation({ organisation, name: "broker" }),
  steps.registerAccount({ account: bob, organisation, roles: ["member"] }),
  steps.linkAddress({ kind: "account", id: bob }),
  steps.createAsset({ symbol: "NOTE", decimals: 2, supply: 900n, rules: { freeze: true } }),
  steps.linkAddress({ kind: "asset", id }),
  steps.controlAsset({ asset: id, powers: ["force"] }),
]);

const preimage = new Uint8Array(32).fill(7);
const digest = createHash("sha256").update(preimage).digest();
const amount = (await client.asset("NOTE", issuer)).amount("1.25");
const create = steps.createHold({ amount, beneficiary: bob, deadlineMs: new Date(Date.now() + 3_600_000), digest });
const hold = encoding.holdId(create, issuer);
await assert.rejects(issuer.send([create]), { reason: "short_deadline" });
const created = await new Client(url, { allowShortDeadlines: true }).account(key).send([create]);
assert.deepEqual(created.actions.map((action) => [action.type, action.hold]), [["hold_created", hold]]);

const chainId = await client.chainId();
function throughProvider(method, step) {
  const [call] = encoding.encode({ chainId, account: issuer, nonce: 0, steps: [step] }).instructions;
  return issuer.provider().request({ method, params: [{ to: call.address, data: `0x${call.input}` }] });
}
await assert.rejects(throughProvider("eth_sendTransaction", steps.payHold({ hold })), /the hold is not decided yet/);

await issuer.send([steps.forceTransferFromHold({ hold, to: issuer, amount: amount.asset.amount("0.25"), reason: "Order 9" })]);
for (const method of ["eth_call", "eth_estimateGas", "eth_sendTransaction"]) {
  await assert.rejects(throughProvider(method, steps.claimHold({ hold, preimage })), /allow seized holds/);
}
const claim = [[steps.claimHold({ hold, preimage, actor: bob })], { coSigners: [bob] }];
await assert.rejects(issuer.send(...claim), { reason: "seized_hold" });
await new Client(url, { allowSeizedHolds: true }).account(key).send(...claim);
await assert.rejects(issuer.send([steps.consent({ organisation, actor: bob })], { coSigners: [bob] }), { reason: "consent_refused" });

const reader = new Reader(url, { genesis });
for (const [method, params, field, expected] of [
  ["registry_settings", {}, "explicit_consent", true],
  ["membership", { address: bob.address.hex }, "consented", false],
  ["asset_controls", { id }, "powers", ["force"]],
  ["hold", { id: hold }, "state", "claimed"],
  ["holds", { address: bob.address.hex }, "total", 1],
]) {
  assert.deepEqual((await client.call(method, params))[field], expected);
  assert.deepEqual((await reader.read(method, params)).value[field], expected);
}
