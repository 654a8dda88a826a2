// The ethers client of clients.test.js.

import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { ContractFactory, JsonRpcProvider, Wallet } from "ethers";

const [url, key, artifact] = process.argv.slice(2);
const { abi, bytecode } = JSON.parse(readFileSync(artifact, "utf8"));
const provider = new JsonRpcProvider(url);
const funder = new Wallet(key, provider);
const wallet = Wallet.createRandom(provider);
await (await funder.sendTransaction({ to: wallet, value: 1 })).wait();

const token = await (await new ContractFactory(abi, bytecode, wallet).deploy()).waitForDeployment();
const log = Promise.withResolvers();
await token.once(token.filters.Transfer(wallet.address), (event) => log.resolve(event));
// By default, ethers caches the nonce for 250 ms, which is longer than the deployment may have taken.
await sleep(300);
await (await token.transfer(funder, 5)).wait();
const { eventName, args } = await log.promise;
console.log(`${eventName} ${args.value}`);

await token.transfer(funder, 10n ** 25n).catch((error) => {
  const { name, args } = token.interface.parseError(error.data);
  console.log(`${name} ${args.balance} ${args.needed}`);
});
provider.destroy();
