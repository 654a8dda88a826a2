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
await new Client(url, { allowShortDeadlines: true }).account(key).send([create]);

const [pay] = encoding.encode({ chainId: await client.chainId(), account: issuer, nonce: 0, steps: [steps.payHold({ hold })] }).instructions;
const request = { method: "eth_sendTransaction", params: [{ to: pay.address, data: `0x${pay.input}` }] };
await assert.rejects(issuer.provider().request(request), /the hold is not decided yet/);
await issuer.send([steps.claimHold({ hold, preimage, actor: bob })], { coSigners: [bob] });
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
