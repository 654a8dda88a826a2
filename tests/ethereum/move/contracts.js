// Compiles the contracts of the move that no package provides.

import assert from "node:assert/strict";
import { concat, id } from "ethers";
import solc from "solc";

/** The 40,000 bytes that the contract `Large` has in its code. No part repeats, so a misplaced part changes their hash. */
export const TABLE = concat(Array.from({ length: 1250 }, (_, index) => id(`row ${index}`)));

const SOURCE = `
  contract Counter {
    uint256 public count;
    uint256 public lastBlock;
    mapping(address => uint256) public countOf;
    function add() external { count += step(); countOf[msg.sender] += step(); lastBlock = block.number; }
    function forget() external { delete countOf[msg.sender]; }
    function step() public pure virtual returns (uint256) { return 1; }
  }
  contract CounterByTen is Counter { function step() public pure override returns (uint256) { return 10; } }
  contract CounterByHundred is Counter { function step() public pure override returns (uint256) { return 100; } }
  contract Large is Counter {
    mapping(uint256 => uint256) public rows;
    function fill() external { for (uint256 row = 0; row < 200; row++) rows[row] = row + 1; }
    function digest() external pure returns (bytes32) { bytes memory table = hex"${TABLE.slice(2)}"; return keccak256(table); }
  }`;

const settings = { evmVersion: "cancun", outputSelection: { source: { "*": ["abi", "evm.bytecode.object", "evm.deployedBytecode.object"] } } };
const output = JSON.parse(solc.compile(JSON.stringify({ language: "Solidity", sources: { source: { content: SOURCE } }, settings })));
assert.ok(output.contracts, JSON.stringify(output.errors));

/** Returns the artifact of one of these contracts. */
export function compiled(name) {
  const { abi, evm } = output.contracts.source[name];
  return { abi, bytecode: `0x${evm.bytecode.object}`, deployedBytecode: `0x${evm.deployedBytecode.object}` };
}
