// The Node.js worker of tests/sdk/benchmark.py.
import assert from "node:assert/strict";
import { Client, Signer, steps } from "quorate";

const [BATCHES, BATCH, READS] = [9, 1000, 1000];
const [genesis, key, to, url] = process.argv.slice(2);
const client = new Client(url, { genesis });
const me = client.account(await Signer.fromFile(key));

async function send() {
  for (let batch = 0; batch < BATCHES / 3; batch++) {
    const payments = Array.from({ length: BATCH }, () => ({ steps: [steps.transfer({ to, amount: client.native.amount("1") })] }));
    assert.ok((await me.sendMany(payments)).every((result) => result.succeeded));
  }
}

async function read(heights) {
  const began = performance.now();
  for (let number = 0; number < READS; number++) await client.call("account", { address: me, height: heights[number % heights.length] });
  return ((performance.now() - began) / READS) * 1000;
}

const began = performance.now();
await Promise.all([send(), send(), send()]);
const rate = ((BATCHES * BATCH) / (performance.now() - began)) * 1000;
const { height } = await client.call("status");
for (let round = 0; round < 3; round++) await read([height, height - 1]);
console.log(JSON.stringify([rate, await read([height]), await read([height, height - 1])]));
