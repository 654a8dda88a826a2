/** Events and errors of contracts, decoded with an ABI. */

/** A decoded event or error. Integers are bigints, and addresses and bytes are `0x…` strings. */
export interface Decoded {
  /** The name of the event or error, such as `Transfer`. */
  name: string;
  /** The name with the types, such as `Transfer(address,address,uint256)`. */
  signature: string;
  /** The arguments by name. An argument without a name has its position as the key. */
  args: Record<string, unknown>;
  /** The name with the arguments, which is safe to print. */
  text: string;
}

/** A decoded log, with the address of the contract that emitted it. */
export interface DecodedLog extends Decoded {
  /** The Ethereum address of the contract that emitted the log. */
  address: string;
}

/** Converts the core's JSON, which marks integers and bytes, to JavaScript values. */
export function fromCore(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(fromCore);
  if ("#int" in value) return BigInt(value["#int"] as string);
  if ("#bytes" in value) return value["#bytes"];
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, fromCore(member)]));
}
