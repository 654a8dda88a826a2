// Writes Vault.json. Run it from target/ethereum, where tests/ethereum/check.sh installs the compiler.
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";

const solc = createRequire(`${process.cwd()}/`)("solc");
const at = (name) => new URL(name, import.meta.url);
const settings = { optimizer: { enabled: true }, outputSelection: { "*": { Vault: ["abi", "evm.bytecode.object", "evm.deployedBytecode.object", "storageLayout"] } } };
const sources = { "Vault.sol": { content: readFileSync(at("Vault.sol"), "utf8") } };
const { contracts, errors } = JSON.parse(solc.compile(JSON.stringify({ language: "Solidity", sources, settings })));
if (errors) throw new Error(errors.map((error) => error.formattedMessage).join("\n"));
const { abi, evm, storageLayout } = contracts["Vault.sol"].Vault;
const artifact = { abi, bytecode: `0x${evm.bytecode.object}`, deployedBytecode: `0x${evm.deployedBytecode.object}`, storageLayout };
writeFileSync(at("Vault.json"), `${JSON.stringify(artifact)}\n`);
