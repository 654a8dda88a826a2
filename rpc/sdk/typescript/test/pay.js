// Makes the payments whose numbers are on standard input with 16 workers, and prints each number once it is paid.
//
//   node pay.js GENESIS KEY RECEIVER URL...
import { readFileSync } from "node:fs";
import { Client, Signer } from "quorate";

const [genesis, key, receiver, ...urls] = process.argv.slice(2);
const client = new Client(urls, { genesis });
const me = client.account(await Signer.fromFile(key));
const queue = readFileSync(0, "utf8").split(/\s+/).filter(Boolean).values();

async function pay(number) {
  try {
    await me.transfer(receiver, client.native.amount("1"), { memo: number, idempotencyKey: number });
    console.log(number);
  } catch (error) {
    if (!(error.retrySafe && error.temporary)) throw error;
    await pay(number);
  }
}

await Promise.all(
  Array.from({ length: 16 }, async () => {
    for (const number of queue) await pay(number);
  }),
);
