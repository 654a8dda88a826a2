// The client, the artifact and the linked asset of the contract tests, which tests/sdk/test_providers.py runs.
import { readFileSync } from "node:fs";
import { Client, Signer, steps } from "quorate";

export const { QUORATE_DEVNET: home, QUORATE_RPC: url, ETH_RPC_URL: ethereum } = process.env;
export const genesis = `${home}/genesis.json`;
export const client = new Client(url, { genesis, ethereum });
export const admin = client.account(await Signer.fromFile(`${home}/accounts/demo-1.json`));
export const artifact = JSON.parse(readFileSync(process.env.VAULT, "utf8"));
export const { abi, bytecode } = artifact;
export const WALLET = `0x${"78".repeat(20)}`;

const symbol = `TS${process.pid}`;
await admin.send([steps.createAsset({ symbol, decimals: 0, supply: 1000n })]);
export const asset = await client.asset(symbol, admin);
await admin.send([steps.linkAddress({ kind: "asset", id: asset.id })]);
export const token = client.contract(asset);

/** Returns a new account, whose address is not linked yet. */
export async function funded() {
  const to = Signer.generate();
  await admin.send([asset, client.native].map((one) => steps.transfer({ to, amount: one.amount("50") })));
  return client.account(to);
}
