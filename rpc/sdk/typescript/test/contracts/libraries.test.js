// viem and ethers send as a native account.
import assert from "node:assert/strict";
import { test } from "node:test";
import { BrowserProvider, Contract, ContractFactory } from "ethers";
import { ContractFunctionRevertedError, createWalletClient, custom, erc20Abi, parseEventLogs, publicActions, zeroAddress } from "viem";
import { localhost } from "viem/chains";
import { WALLET, abi, artifact, asset, bytecode, client, funded, token } from "./setup.js";

test("viem transfers a linked asset, deploys, calls and decodes errors", async () => {
  const me = await funded();
  const wallet = createWalletClient({ account: me.address.evm, chain: localhost, transport: custom(me.provider()), pollingInterval: 50 }).extend(publicActions);
  const receipt = async (sending) => wallet.waitForTransactionReceipt({ hash: await sending });
  assert.deepEqual(await wallet.getAddresses(), [me.address.evm]);

  const paid = await receipt(wallet.writeContract({ address: token.address, abi: erc20Abi, functionName: "transfer", args: [WALLET, 20n] }));
  assert.deepEqual(parseEventLogs({ abi: erc20Abi, logs: paid.logs })[0].args, { from: me.address.evm, to: WALLET, value: 20n });
  assert.equal((await me.balance(asset)).units, 30n);
  assert.equal((await client.status(paid.transactionHash.slice(2))).status, "committed");

  const deploy = (...args) => receipt(wallet.deployContract({ abi, bytecode, args }));
  const [{ contractAddress: address }, again] = [await deploy(me.address.evm, 100n), await deploy(me.address.evm, 100n)];
  assert.notEqual(again.contractAddress, address);
  assert.equal(await wallet.getCode({ address }), artifact.deployedBytecode);
  await assert.rejects(deploy(me.address.evm, 0n), /no limit/);
  await assert.rejects(deploy(zeroAddress, 1n), /ownership to the CREATE2 factory/);

  const deposit = (amount, more) => wallet.writeContract({ address, abi, functionName: "deposit", args: [amount], ...more });
  await receipt(deposit(70n, { value: 4n }));
  assert.deepEqual([await wallet.readContract({ address, abi, functionName: "mine" }), await wallet.getBalance({ address })], [70n, 4n]);
  const { data } = (await deposit(101n).catch((error) => error)).walk((cause) => cause instanceof ContractFunctionRevertedError);
  assert.deepEqual([data.errorName, data.args], ["TooLarge", [101n, 100n]]);
  assert.equal((await receipt(deposit(101n, { gas: 100_000n }))).status, "reverted");
  await assert.rejects(deposit(1n, { value: 1000n }), /insufficient funds/);
  await assert.rejects(wallet.signMessage({ message: "hello" }), { code: 4200 });
  assert.equal((await wallet.getFeeHistory({ blockCount: 1, rewardPercentiles: [12.5] })).gasUsedRatio.length, 1);
});

test("ethers deploys, calls and decodes errors", async (context) => {
  const me = await funded();
  const provider = new BrowserProvider(me.provider(), undefined, { pollingInterval: 50 });
  context.after(() => provider.destroy());
  const signer = await provider.getSigner();
  await (await new Contract(token.address, erc20Abi, signer).transfer(WALLET, 5n)).wait();
  const misplaced = await new ContractFactory(abi, bytecode, signer).deploy(signer, 100n);
  const vault = misplaced.attach((await misplaced.deploymentTransaction().wait()).contractAddress);
  // ethers derives the address from the nonce, which does not hold for the factory.
  await assert.rejects(misplaced.deposit(1n, { value: 1n }), (error) => /no contract or linked asset/.test(error.info.error.message));
  assert.deepEqual([...(await (await vault.deposit(70n)).wait()).logs[0].args], [me.address.evm, 70n]);
  await assert.rejects(vault.deposit(101n), (error) => vault.interface.parseError(error.data).name === "TooLarge");
});
