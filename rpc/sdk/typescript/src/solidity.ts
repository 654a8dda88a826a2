/** Solidity values and ABIs, in the forms that pass between JavaScript and the core. */
import { decoder, toHex } from "./bytes.js";
import { shared } from "./core.js";
import { InvalidInput } from "./errors.js";
import { MIB, files } from "./platform.js";
import { Address, Amount, Asset } from "./values.js";

/** An ABI, an artifact of Hardhat or Foundry, or a storage layout, as parsed JSON, its text or the path of a `.json` file. */
export type CompilerOutput = string | object;

/**
 * An argument of a function or a key of a mapping. An account, a signer, an asset or a contract stands for its Ethereum
 * address, and an amount for its units. A struct is an array or an object.
 */
export type SolidityArgument = bigint | number | boolean | string | object;

/** The value of a contract's storage variable after the block at `height`. */
export interface Variable {
  /** The variable with its keys, such as `balances[0x…]`. */
  path: string;
  /** The Solidity type. */
  type: string;
  /** The storage slot that holds the value. */
  slot: string;
  /** The value, decoded according to its Solidity type. */
  value: unknown;
  /** The contract's address. */
  address: string;
  /** The height of the block whose state was read. */
  height: number;
  /** The timestamp of the block at `height`, in Unix milliseconds. */
  timestampMs: number;
}

export function compilerText(output: CompilerOutput | undefined): string | undefined {
  if (typeof output === "string" && output.endsWith(".json")) return decoder.decode(files().read(output, 16 * MIB));
  return typeof output === "object" ? JSON.stringify(output) : output;
}

/** Converts an argument to JSON in which integers that a number cannot hold are strings. */
export function toCore(value: unknown): unknown {
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : value.toString();
  if (typeof value !== "object" || value === null || value instanceof Promise) return value;
  if (value instanceof Uint8Array) return `0x${toHex(value)}`;
  if (Array.isArray(value)) return value.map(toCore);
  if (value instanceof Amount) return toCore(value.units);
  if (value instanceof Asset) return shared().run("asset_address", { id: value.id });
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Object.prototype || prototype === null) return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, toCore(member)]));
  const { address } = value as { address?: unknown };
  if (address instanceof Address) return address.evm;
  if (typeof address === "string") return address;
  throw new InvalidInput(`a ${value.constructor.name} is not a Solidity value`);
}
