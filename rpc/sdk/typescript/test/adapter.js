// The TypeScript SDK's adapter for the scenarios in tests/sdk/conformance.
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { Asset, Client, PaymentRequest, Proof, QuorateError, Signer, TransactionFile } from "quorate";

const WORKERS = 16;
/** The kinds of errors that are not their class names in snake case. */
const KINDS = { SignerFailed: "signer", TransactionFailed: "failed" };
let client;

const reply = (fields) => console.log(JSON.stringify(fields, (_, value) => (typeof value === "bigint" ? String(value) : (value ?? null))));
const textOf = (bytes) => new TextDecoder().decode(bytes);
const accountOf = async (key) => client.account(await Signer.fromFile(key));
const assetOf = (asset) => (asset ? client.asset(asset.symbol, asset.issuer) : client.native);
const contractOf = ({ contract, artifact }) => client.contract(contract, readFileSync(artifact, "utf8"));
const collectionOf = ({ url, token, collection }) => client.vault({ url, token }).collection(collection);
const movementsOf = ({ movements }) => movements.map(({ sender, to, ...rest }) => ({ from: sender?.hex, to: to?.hex, ...rest }));

async function optionsOf({ idempotency_key, valid_until, sponsor, co_signers = [] }) {
  const coSigners = await Promise.all(co_signers.map((key) => Signer.fromFile(key)));
  return { idempotencyKey: idempotency_key, validUntil: valid_until, sponsor, coSigners };
}

function receiptOf(receipt) {
  const { id, height, repeated, transaction, actions } = receipt;
  return { id, height, repeated, nonce: transaction.nonce, movements: movementsOf(receipt), actions: actions.map(({ type }) => type) };
}

function statementOf({ opening, closing, verified, movements }) {
  const lines = movements.map(({ credit, amount, memo }) => ({ credit, units: amount.units, memo }));
  return { opening: opening.units, closing: closing.units, verified, lines };
}

function errorOf({ name, message, reason, retrySafe, temporary, transaction, revert }) {
  const kind = KINDS[name] ?? name.replace(/\B[A-Z]/g, "_$&").toLowerCase();
  const digits = transaction && Buffer.from(transaction).toString("hex");
  return { kind, message, reason, retry_safe: retrySafe, temporary, transaction: digits, revert: revert?.name };
}

async function collect(items, convert, count = Infinity) {
  const converted = [];
  for await (const item of items) {
    if (converted.push(convert(item)) === count) break;
  }
  return converted;
}

const operations = {
  connect({ urls, genesis, token, consent, ca_file, ...more }) {
    client = new Client(urls, {
      genesis,
      token,
      consent,
      tls: ca_file && { ca: readFileSync(ca_file) },
      trustedCheckpoint: more.trusted_checkpoint,
      trustFile: more.trust_file,
      timeoutMs: more.timeout_ms,
      requestTimeoutMs: more.request_timeout_ms,
      allowShortDeadlines: more.allow_short_deadlines,
      allowUncheckedPayees: more.allow_unchecked_payees,
      allowWeakerKeys: more.allow_weaker_keys,
      allowStale: more.allow_stale,
      allowRetiredKeys: more.allow_retired_keys,
      allowHttpToken: more.allow_http_token,
    });
  },
  amount: ({ symbol, decimals, text }) => new Asset({ id: "ab".repeat(32), symbol, issuer: null, decimals }).amount(text).units,
  balance: async ({ address, asset, height }) => (await client.balance(address, await assetOf(asset), { height })).units,
  account: (params) => client.call("account", params),
  transactions: ({ sender }) => collect(client.list("list_transactions", { sender, order: "asc", limit: 1 }), ({ id }) => id),
  async transfer({ key, to, amount, asset, memo, idempotency_key }) {
    const me = await accountOf(key);
    return receiptOf(await me.transfer(to, (await assetOf(asset)).amount(amount), { memo, idempotencyKey: idempotency_key }));
  },
  send: async ({ key, payment }) => receiptOf(await (await accountOf(key)).send(payment.steps, await optionsOf(payment))),
  async send_many({ key, payments }) {
    const all = await Promise.all(payments.map(async (payment) => ({ steps: payment.steps, ...(await optionsOf(payment)) })));
    const results = await (await accountOf(key)).sendMany(all);
    return results.map((one) => (one instanceof QuorateError ? { error: errorOf(one) } : { ok: receiptOf(one) }));
  },
  replace: async ({ key, nonce, payment }) => receiptOf(await (await accountOf(key)).replace(nonce, payment.steps, await optionsOf(payment))),
  cancel: async ({ key, nonce, ...options }) => receiptOf(await (await accountOf(key)).cancel(nonce, await optionsOf(options))),
  status: async ({ transaction }) => (await client.status(Buffer.from(transaction, "hex"))).status,
  payment_status: async ({ key, idempotency_key }) => (await (await accountOf(key)).paymentStatus(idempotency_key)).status,
  prepare: async ({ key, payment, file }) => (await (await accountOf(key)).prepare(payment.steps, await optionsOf(payment))).save(file),
  async approve({ key, file }) {
    const approved = await client.approve(TransactionFile.load(file), await Signer.fromFile(key));
    approved.save(file);
    return (await client.approvals(approved)).accounts.map(({ weight }) => weight);
  },
  submit: async ({ file }) => receiptOf(await client.submit(TransactionFile.load(file))),
  async request({ key, payer, payments, file }) {
    const requested = payments.map((one) => ({ ...one, amount: client.native.amount(one.amount) }));
    (await (await accountOf(key)).requestPayments(payer, requested, { lifetimeMs: 3_600_000 })).save(file);
  },
  async approve_request({ key, file }) {
    const approved = await client.approveRequest(PaymentRequest.load(file), await Signer.fromFile(key));
    approved.save(file);
    return (await client.reviewRequest(approved)).state;
  },
  submit_request: async ({ file }) => (await client.submitRequest(PaymentRequest.load(file))).state,
  prove: async ({ method, params, file }) => (await client.proof(method, params)).save(file),
  verify: ({ file, genesis }) => Proof.load(file).verify(genesis),
  statement: async ({ address }) => statementOf(await client.statement(address)),
  statement_proofs: ({ address, genesis }) => collect(client.statementProofs(address), (proof) => statementOf(proof.verifyStatement(genesis))),
  events: ({ address, count, ...options }) =>
    collect(client.events({ account: address, ...options }), (event) => ({ id: event.id, movements: movementsOf(event) }), count),
  async first_event({ key, address, payment }) {
    const events = client.events({ account: address });
    await operations.send({ key, payment });
    return (await events.next()).value.id;
  },
  async deploy({ key, artifact, arguments: values }) {
    const { contract } = await (await accountOf(key)).deploy(readFileSync(artifact, "utf8"), values);
    return contract.address;
  },
  async call(request) {
    const contract = contractOf(request);
    const receipt = await (await accountOf(request.key)).call(contract, request.function, request.arguments);
    return contract.logs(receipt).map(({ name }) => name);
  },
  read: (request) => contractOf(request).read(request.function, request.arguments),
  variable: async (request) => (await contractOf(request).variable(request.name, request.keys)).value,
  call_service: async ({ key, text }) => textOf(await (await accountOf(key)).callService(text)),
  query_service: async ({ text }) => textOf(await client.queryService(text)),
  private_write: async ({ vault, key, fields }) => (await collectionOf(vault).write(await accountOf(key), fields)).commitment,
  private_search: ({ vault, fields, name }) => collect(collectionOf(vault).search(fields, { current: true }), (record) => record.text(name)),
  async private_disclose({ vault, commitment, name, genesis }) {
    const proof = await collectionOf(vault).disclose(commitment, [name]);
    return proof.verifyDisclosure(genesis, { collection: vault.collection }).records[0].text(name);
  },
  async pay({ key, to, references }) {
    const me = await accountOf(key);
    const queue = references.values();
    async function payOnce(reference) {
      try {
        await me.transfer(to, client.native.amount("1"), { memo: reference, idempotencyKey: reference });
        reply({ paid: reference });
      } catch (error) {
        if (!(error.retrySafe && error.temporary)) throw error;
        await payOnce(reference);
      }
    }
    async function work() {
      for (const reference of queue) await payOnce(reference);
    }
    await Promise.all(Array.from({ length: WORKERS }, work));
  },
};

for await (const line of createInterface(process.stdin)) {
  const { op, ...request } = JSON.parse(line);
  const warnings = [];
  console.warn = (warning) => warnings.push(warning);
  try {
    reply({ ok: await operations[op](request), warnings });
  } catch (error) {
    if (!(error instanceof QuorateError)) throw error;
    reply({ error: errorOf(error), warnings });
  }
}
