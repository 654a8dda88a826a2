// The bytecode and the ABIs of the chain's own contracts are what their Solidity sources compile to.
//
// With QUORATE_WRITE_CONTRACTS=1, this writes those files instead. Released bytecode must never change.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import solc from "solc";

const folder = `${process.env.QUORATE_ROOT}/chain/types/src/contracts`;
const settings = {
  evmVersion: "osaka",
  viaIR: true,
  optimizer: { enabled: true, runs: 200 },
  metadata: { appendCBOR: false },
  outputSelection: { "*": { "*": ["abi", "evm.deployedBytecode.object"] } },
};
const FILES = {
  AssetToken: ["asset_token.bin"],
  ControlledToken: ["controlled_token.bin", "controlled_token.abi.json"],
  Escrow: ["escrow.bin", "escrow.abi.json"],
  Registry: ["registry.abi.json"],
};

test("the committed files are the compiled sources", () => {
  const source = (name) => [`${name}.sol`, { content: readFileSync(`${folder}/${name}.sol`, "utf8") }];
  const sources = Object.fromEntries(Object.keys(FILES).map(source));
  const output = JSON.parse(solc.compile(JSON.stringify({ language: "Solidity", sources, settings })));
  assert.deepEqual((output.errors ?? []).filter(({ severity }) => severity === "error"), []);
  for (const [name, files] of Object.entries(FILES)) {
    const { abi, evm } = output.contracts[`${name}.sol`][name];
    const lines = abi.map((item) => JSON.stringify(item, (key, value) => (key === "internalType" ? undefined : value)));
    for (const file of files) {
      const bytes = file.endsWith(".bin") ? Buffer.from(evm.deployedBytecode.object, "hex") : Buffer.from(`[\n${lines.join(",\n")}\n]\n`);
      if (process.env.QUORATE_WRITE_CONTRACTS) writeFileSync(`${folder}/${file}`, bytes);
      assert.ok(readFileSync(`${folder}/${file}`).equals(bytes), `${file} differs`);
    }
  }
});
