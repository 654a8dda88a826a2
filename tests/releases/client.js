// Uses a released TypeScript SDK for `test_clients.py`. Run it in the directory where the devnet was started.
//
//   node client.js pay ADDRESS ASSET         pays one unit from the first demo account
//   node client.js statement ADDRESS ASSET   prints the balance after each movement of a verified statement
import { Client, Signer } from "quorate";

const [command, address, assetId] = process.argv.slice(2);
const client = new Client(process.env.QUORATE_RPC, { genesis: ".quorate/devnet/genesis.json", requestTimeoutMs: 60_000 });
const asset = await client.assetById(assetId);

if (command === "pay") {
  const payer = client.account(await Signer.fromFile(".quorate/devnet/accounts/demo-1.json"));
  await payer.transfer(address, asset.units(1n));
} else {
  const statement = await client.statement(address, { asset });
  if (!statement.verified) throw new Error("the statement is not verified");
  console.log(statement.movements.map((movement) => movement.balance.units).join(" "));
}
