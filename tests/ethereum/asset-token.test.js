// The bytecode of linked assets is what its Solidity source compiles to.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import solc from "solc";

const folder = `${process.env.QUORATE_ROOT}/chain/types/src/contracts`;

test("asset_token.bin is the compiled AssetToken.sol", () => {
  const settings = {
    evmVersion: "osaka",
    viaIR: true,
    optimizer: { enabled: true, runs: 200 },
    metadata: { appendCBOR: false },
    outputSelection: { "*": { "*": ["evm.deployedBytecode.object"] } },
  };
  const sources = { "AssetToken.sol": { content: readFileSync(`${folder}/AssetToken.sol`, "utf8") } };
  const output = JSON.parse(solc.compile(JSON.stringify({ language: "Solidity", sources, settings })));
  const code = output.contracts["AssetToken.sol"].AssetToken.evm.deployedBytecode.object;
  assert.equal(readFileSync(`${folder}/asset_token.bin`, "hex"), code);
});
