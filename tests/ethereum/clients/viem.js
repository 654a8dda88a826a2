// The viem client of clients.test.js.

import { readFileSync } from "node:fs";
import { ContractFunctionRevertedError, createWalletClient, getContract, http, publicActions } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { localhost } from "viem/chains";

const [url, key, artifact] = process.argv.slice(2);
const { abi, bytecode } = JSON.parse(readFileSync(artifact, "utf8"));
const funder = privateKeyToAccount(key);
const account = privateKeyToAccount(generatePrivateKey());
const client = createWalletClient({ account, chain: localhost, transport: http(url) }).extend(publicActions);
const receipt = async (sending) => client.waitForTransactionReceipt({ hash: await sending });
await receipt(client.sendTransaction({ account: funder, to: account.address, value: 1n }));

const { contractAddress: address } = await receipt(client.deployContract({ abi, bytecode }));
const token = getContract({ abi, address, client });
const logs = Promise.withResolvers();
// viem installs its filter in the background, so only `fromBlock` ensures that it sees the next transaction.
const fromBlock = await client.getBlockNumber();
const unwatch = token.watchEvent.Transfer({ from: account.address }, { fromBlock, onLogs: logs.resolve, onError: logs.reject });
await receipt(token.write.transfer([funder.address, 5n]));
const [{ eventName, args }] = await logs.promise;
unwatch();
console.log(`${eventName} ${args.value}`);

await token.write.transfer([funder.address, 10n ** 25n]).catch((error) => {
  const { errorName, args } = error.walk((cause) => cause instanceof ContractFunctionRevertedError).data;
  console.log(`${errorName} ${args[1]} ${args[2]}`);
});
