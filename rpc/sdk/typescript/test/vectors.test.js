// The golden vectors and altered proofs. tests/sdk/check.sh runs these tests.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { Asset, Client, InvalidInput, LocalSigner, Proof, Unverified, encoding, steps } from "quorate";

const { shared } = await import(new URL("core.js", import.meta.resolve("quorate")));

const read = (path) => readFileSync(`${process.env.QUORATE_ROOT}/${path}`);
const bytes = (digits) => new Uint8Array(Buffer.from(digits, "hex"));
const hex = (content) => Buffer.from(content).toString("hex");
const camelCase = (name) => name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());
// A number that JavaScript would round is read as a bigint.
const text = read("tests/vectors/transactions.json").toString().replace(/(": )(\d{16,})/g, '$1{"bigint": "$2"}');
const vectors = JSON.parse(text, (_, value) => (value?.bigint ? BigInt(value.bigint) : value));

function build({ type, ...step }) {
  const fields = {};
  for (const [name, value] of Object.entries(step)) {
    if (name === "amount" || name === "at_least") {
      fields[camelCase(name)] = new Asset({ id: step.asset, symbol: "X", issuer: null, decimals: 0 }).units(BigInt(value));
    } else if (name !== "asset" || type === "freeze_holder") {
      fields[camelCase(name)] = ["memo", "key", "value", "metadata"].includes(name) ? bytes(value) : value;
    }
  }
  return steps[camelCase(type)](fields);
}

test("every instruction has a builder with the golden encoding", () => {
  for (const vector of vectors.instructions) assert.equal(hex(encoding.encodeStep(build(vector.step))), vector.bytes);
  for (const { symbol, issuer, id } of vectors.assets) assert.equal(encoding.assetId(symbol, issuer), id);
});

test("transactions and keys have their golden bytes", async () => {
  const signers = new Map(JSON.parse(read("tests/vectors/keys.json")).seeds.map(({ key, seed }) => [key, new LocalSigner(bytes(seed))]));
  for (const [key, signer] of signers) assert.equal(signer.publicKey, key);
  for (const { body, witnesses, ...vector } of vectors.transactions) {
    const { account, nonce, sponsor } = body;
    const encoded = encoding.encode({ chainId: vectors.chain, account, nonce, sponsor, validUntil: body.valid_until, steps: body.instructions.map(build) });
    assert.deepEqual([encoded.body, encoded.signing_bytes], [vector.body_bytes, vector.signed_bytes]);
    for (const { key, signature } of witnesses.filter(({ key }) => signers.has(key))) {
      assert.equal(hex(await signers.get(key).sign(bytes(vector.signed_bytes))), signature);
    }
    const signatures = Object.fromEntries(witnesses.map(({ key, signature }) => [key, bytes(signature)]));
    assert.deepEqual(encoding.assemble(encoded.body, signatures), { id: vector.id, tx: vector.bytes });
    assert.equal(encoding.decode(vectors.chain, bytes(vector.bytes)).body, vector.body_bytes);
  }
  for (const vector of vectors.refused) assert.throws(() => encoding.decode(vectors.chain, bytes(vector.bytes)), InvalidInput);
});

for (const [file, paths] of Object.entries(JSON.parse(read("tests/sdk/vector_lists.json")))) {
  test(`the core computes the vectors of ${file}.json`, () => {
    const document = JSON.parse(read(`tests/vectors/${file}.json`), (name, value) => (["fields", "value"].includes(name) ? undefined : value));
    for (const names of paths.map((path) => path.split("."))) {
      const listed = names.reduce((parents, name) => parents.flatMap((parent) => parent[name]), [document]);
      assert.ok(listed.length > 0);
      for (const vector of listed) {
        const set = document.sets?.find(({ n }) => n === vector.validators)?.bytes;
        const computed = shared().run("check_vectors", { kind: names.at(-1), vector, chain: document.chain, set });
        assert.ok(Object.keys(computed).length > 0);
        assert.deepEqual({ ...vector, ...computed }, vector);
      }
    }
  });
}

test("a genesis document has its golden chain id", async () => {
  const first = JSON.parse(read("tests/vectors/genesis.json"));
  for (const { document, chain } of [first, first.by_rules_2]) {
    assert.equal(await new Client("http://127.0.0.1:1", { genesis: Buffer.from(JSON.stringify(document)) }).chainId(), chain);
  }
});

for (const name of ["account.proof", "tx.proof"]) {
  test(`a changed byte of ${name} is rejected or changes no meaning`, () => {
    const [genesis, original] = ["genesis.json", name].map((file) => read(`rpc/verifier/samples/rules-2/${file}`));
    const meaning = (content) => ({ ...new Proof(content).verify(genesis), params: undefined });
    const [expected, changes] = [meaning(original), Number(process.env.QUORATE_BYTE_CHANGES) / 2];
    let [state, rejected] = [1, 0];
    const draw = (below) => (state = (state * 48271) % 2147483647) % below;
    for (let count = 0; count < changes; count++) {
      const changed = new Uint8Array(original);
      changed[draw(changed.length)] = draw(10) < 7 ? "0123456789abcdef".charCodeAt(draw(16)) : draw(256);
      try {
        assert.deepEqual(meaning(changed), expected);
      } catch (error) {
        if (!(error instanceof Unverified)) throw error;
        rejected++;
      }
    }
    assert.ok(rejected > changes / 2);
  });
}
