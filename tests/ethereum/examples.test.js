// Runs the commands of docs/building/contracts.md and bond-escrow.md, and then tests the example contracts with ethers and viem.

import "./registry.test.js";
import "./swap.test.js";
import "./system-contracts.test.js";
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { ContractFactory, JsonRpcProvider, Wallet, ZeroAddress, id as keccak } from "ethers";
import { ContractFunctionRevertedError, createWalletClient, getContract, http, publicActions } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { localhost } from "viem/chains";
import { startDevnet, until } from "./devnet.js";
import { Project, page } from "./project.js";

const GUIDE = page("contracts.md");
const devnet = await startDevnet();
const project = new Project(devnet);
// Without `cacheTimeout`, ethers reuses a nonce for 250 ms, which is longer than a commit takes.
const providers = devnet.urls.map((url) => new JsonRpcProvider(url, undefined, { cacheTimeout: -1, pollingInterval: 100 }));
after(async () => {
  providers.forEach((provider) => provider.destroy());
  await devnet.stop();
});

const followGuide = (heading) => project.follow(GUIDE.split("\n## ").find((text) => text.startsWith(`${heading}\n`)));

async function deploy(name, wallet, ...args) {
  const { abi, bytecode } = project.artifact(name);
  return (await new ContractFactory(abi, bytecode, wallet).deploy(...args)).waitForDeployment();
}

const committed = async (sending) => (await sending).wait();

test("the example depends on the package versions that are tested", () => {
  const tested = JSON.parse(readFileSync("package.json", "utf8")).devDependencies;
  assert.deepEqual({ ...tested, ...project.json("package.json").devDependencies }, tested);
});

test("the guide's Hardhat commands work", () => followGuide("Deploy with Hardhat"));

test("the guide's Foundry commands work", () => followGuide("Deploy with Foundry"));

test("the bond tutorial's commands work", () => project.followTutorial("bond-escrow.md", devnet));

test("ethers deploys and transfers an ERC-20, and every validator returns the log", async () => {
  const sender = new Wallet(devnet.keys[4], providers[1]);
  const receiver = Wallet.createRandom().address;
  const token = await deploy("Token", sender);
  const receipt = await committed(token.transfer(receiver, 42));
  assert.equal(providers.length, 4);
  for (const provider of providers) {
    await until("the validator has the block", async () => (await provider.getBlockNumber()) >= receipt.blockNumber);
    const logs = await token.connect(provider).queryFilter(token.filters.Transfer(sender, receiver));
    assert.deepEqual(
      logs.map((log) => [log.transactionHash, log.blockHash, log.args.value]),
      [[receipt.hash, receipt.blockHash, 42n]],
    );
    assert.equal(await token.connect(provider).balanceOf(receiver), 42n);
  }
});

test("the escrow pays once, to the seller before the deadline and to the buyer after it", async () => {
  const [buyer, seller, inspector] = devnet.keys.slice(5).map((key) => new Wallet(key, providers[2]));
  const token = await deploy("Token", buyer);
  const escrow = await deploy("Escrow", buyer, token);
  const reverts = (sending, name) => assert.rejects(sending, (error) => escrow.interface.parseError(error.data).name === name);
  const now = async () => (await providers[2].getBlock("latest")).timestamp;
  const supply = await token.balanceOf(buyer);
  await committed(token.approve(escrow, 30));
  await reverts(escrow.open(seller, inspector, 10, await now()), "DeadlinePassed");
  await reverts(escrow.open(seller, ZeroAddress, 10, (await now()) + 3600), "ZeroAddress");

  await committed(escrow.open(seller, inspector, 10, (await now()) + 3600));
  await reverts(escrow.connect(seller).release(1), "NotInspector");
  await reverts(escrow.refund(1), "DeadlineNotReached");
  await committed(escrow.connect(inspector).release(1));
  await reverts(escrow.connect(inspector).release(1), "NotOpen");

  const deadline = (await now()) + 6;
  await committed(escrow.open(seller, inspector, 20, deadline));
  await until("the deadline has passed", async () => (await now()) >= deadline);
  await reverts(escrow.connect(inspector).release(2), "DeadlinePassed");
  // A gas limit skips the estimate, so the validators execute this late release and it fails in a block.
  const late = escrow.connect(inspector).release(2, { gasLimit: 200_000 });
  await assert.rejects(committed(late), (error) => error.receipt.status === 0);
  await committed(escrow.connect(seller).refund(2));
  await reverts(escrow.refund(2), "NotOpen");

  const balances = await Promise.all([buyer, seller, escrow].map((holder) => token.balanceOf(holder)));
  assert.deepEqual(balances, [supply - 10n, 10n, 0n]);
});

test("viem moves a shipment through its stages, only in order and only as the responsible party", async () => {
  const [PACKED, COLLECTED, CLEARED, DELIVERED] = [1, 2, 3, 4];
  const client = createWalletClient({ chain: localhost, transport: http(devnet.urls[3]), pollingInterval: 100 }).extend(publicActions);
  const [seller, carrier, customs, receiver] = devnet.keys.slice(8).map((key) => privateKeyToAccount(key));
  const receipt = async (sending) => client.waitForTransactionReceipt({ hash: await sending });
  const { abi, bytecode } = project.artifact("Shipments");
  const { contractAddress: address } = await receipt(client.deployContract({ abi, bytecode, account: seller }));
  const shipments = getContract({ abi, address, client });
  const document = keccak("a bill of lading");
  const advance = (account, stage) => receipt(shipments.write.advance([1n, stage, document], { account }));
  const reverts = (sending, name) =>
    assert.rejects(sending, (error) => error.walk((cause) => cause instanceof ContractFunctionRevertedError).data.errorName === name);

  await reverts(advance(seller, PACKED), "UnknownShipment");
  await receipt(shipments.write.pack([carrier.address, customs.address, receiver.address, document], { account: seller }));
  await reverts(advance(customs, CLEARED), "OutOfOrder");
  await reverts(advance(customs, COLLECTED), "NotResponsible");
  await advance(carrier, COLLECTED);
  await reverts(advance(carrier, COLLECTED), "OutOfOrder");
  await reverts(advance(receiver, DELIVERED), "OutOfOrder");
  await advance(customs, CLEARED);
  await advance(receiver, DELIVERED);

  assert.equal(await shipments.read.stageOf([1n]), DELIVERED);
  const logs = await shipments.getEvents.Reached({ id: 1n }, { fromBlock: 0n });
  assert.deepEqual(
    logs.map(({ args }) => [args.stage, args.party]),
    [seller, carrier, customs, receiver].map((party, index) => [PACKED + index, party.address]),
  );
});
