#!/usr/bin/env node
// Gives the Solidity compiler from npm the two options that Foundry uses, so that Foundry downloads no compiler.

import { text } from "node:stream/consumers";
import solc from "solc";

if (process.argv.includes("--version")) {
  console.log(`solc, the solidity compiler commandline interface\nVersion: ${solc.version()}`);
} else {
  console.log(solc.compile(await text(process.stdin)));
}
