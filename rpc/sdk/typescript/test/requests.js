// Completes a payment request that Python has written, and makes its own. `tests/sdk/test_requests.py` runs it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Client, PaymentRequest, Signer } from "quorate";

const { QUORATE_DEVNET: home, QUORATE_RPC: url } = process.env;
const client = new Client(url, { genesis: readFileSync(`${home}/genesis.json`) });
const key = await Signer.fromFile(`${home}/accounts/demo-2.json`);

const received = PaymentRequest.load(process.argv[2]);
const declined = await client.declineRequest(received, key, "not yet");
const review = await client.reviewRequest(declined);
assert.deepEqual([review.state, review.weight, review.signaturesPerApproval], ["waiting", 1, 1]);
assert.deepEqual(review.declined, [{ key: key.publicKey, reason: "not yet" }]);
await assert.rejects(client.submitRequest(received), { reason: "not_approved" });
const approved = declined.merge(await client.approveRequest(received, key));
assert.equal((await client.submitRequest(approved)).state, "paid");
approved.save(process.argv[2]);

const me = client.account(key);
const payments = [{ reference: "TS-1", to: received.payer, amount: client.native.units(5n), memo: "rent" }];
const request = await me.requestPayments(me, payments, { lifetimeMs: 60_000 });
assert.equal((await client.reviewRequest(request)).payments[0].memo, "rent");
assert.match(request.transactionFiles()[0].describe().lines.at(-1), /^Step 2: .* pays 5 UNIT .* idempotency key "TS-1"\.$/);
assert.equal((await me.withdrawRequest(request)).state, "withdrawn");
const cancellation = await me.requestCancellation(request);
assert.deepEqual([cancellation.isCancellation, cancellation.references], [true, ["TS-1"]]);
assert.equal((await client.submitRequest(await client.approveRequest(cancellation, key))).state, "cancelled");
assert.deepEqual(await client.referenceStates(me, payments), [{ state: "cancelled" }]);
assert.equal((await me.carrierRegistrations(2)).length, 1);
assert.equal(await me.withdrawAllRequests(), 0);
