// Opens two deals in the deployed escrow. The inspector releases the first, and the second expires and is refunded.

import { readFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { network } from "hardhat";

const { ethers } = await network.create();
const [buyer, seller, inspector] = await ethers.getSigners();
const { chainId } = await ethers.provider.getNetwork();
const deployed = JSON.parse(await readFile(`ignition/deployments/chain-${chainId}/deployed_addresses.json`, "utf8"));
const token = await ethers.getContractAt("Token", deployed["Trade#Token"], buyer);
const escrow = await ethers.getContractAt("Escrow", deployed["Trade#Escrow"], buyer);
const price = ethers.parseEther("100");

/** Opens a deal that expires after the given number of seconds, and returns its id and deadline. */
async function open(seconds: number): Promise<{ id: bigint; deadline: number }> {
  await (await token.approve(escrow, price)).wait();
  const deadline = Math.ceil(Date.now() / 1000) + seconds;
  const receipt = await (await escrow.open(seller, inspector, price, deadline)).wait();
  return { id: escrow.interface.parseLog(receipt.logs[0])?.args.id, deadline };
}

const first = await open(3600);
await (await escrow.connect(inspector).getFunction("release")(first.id)).wait();
console.log(`Deal ${first.id} is released. The seller has ${ethers.formatEther(await token.balanceOf(seller))} EUR.`);

const second = await open(5);
await sleep(second.deadline * 1000 - Date.now() + 500);
await (await escrow.refund(second.id)).wait();
console.log(`Deal ${second.id} is refunded. The escrow has ${ethers.formatEther(await token.balanceOf(escrow))} EUR.`);
