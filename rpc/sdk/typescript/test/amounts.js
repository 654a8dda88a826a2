// Prints what the SDK makes of each amount in a table, and the movements of transactions. `tests/sdk/test_amounts.py` checks them.
import { readFileSync } from "node:fs";
import { Asset, Committed, InvalidInput } from "quorate";

const { table, transactions } = JSON.parse(readFileSync(0, "utf8"));

function outcome(read) {
  const warnings = [];
  console.warn = (warning) => warnings.push(warning);
  try {
    return { units: String(read().units), warnings };
  } catch (error) {
    if (!(error instanceof InvalidInput)) throw error;
    return { error: error.message };
  }
}

const amounts = table.amounts.map(({ asset: symbol, text }) => {
  const asset = new Asset({ id: "ab".repeat(32), symbol, issuer: null, decimals: table.decimals[symbol] });
  return { sdk: outcome(() => asset.amount(text)), strict: outcome(() => asset.strictAmount(text)) };
});
const movements = transactions
  .flatMap((answer) => new Committed(answer).movements)
  .map(({ sender, to, asset, units, memo, contract }) => [sender?.hex ?? null, to?.hex ?? null, asset, String(units), memo, contract]);
console.log(JSON.stringify({ amounts, movements }));
