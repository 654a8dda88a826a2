/** Deployment through the CREATE2 factory, and the hexadecimal arguments of contract calls. */
import type { StepInput } from "./api.js";
import { toHex } from "./bytes.js";
import { shared } from "./core.js";
import { checkNames } from "./options.js";
import { type AddressLike, makeStep } from "./values.js";

/** A contract's init code with its constructor's arguments, and a salt of 32 bytes. The default salt is 0. */
export interface Deployment {
  /** The init code with the constructor's arguments, as bytes or in hexadecimal. */
  initCode: string | Uint8Array;
  /** A number or 32 bytes. The default is 0. */
  salt?: bigint | Uint8Array;
}

/** Returns bytes, or text that is already hexadecimal, as hexadecimal digits. */
export function hexText(value: string | Uint8Array | undefined): string | undefined {
  return value instanceof Uint8Array ? toHex(value) : value;
}

/** Returns 32 bytes, or their hexadecimal digits, with the prefix `0x`. */
export function wordText(value: string | Uint8Array | undefined): string | undefined {
  const digits = hexText(value);
  return typeof digits === "string" && !digits.startsWith("0x") ? `0x${digits}` : digits;
}

function deployment({ initCode, salt }: Deployment): { factory: string; input: string; address: string } {
  const digits = typeof salt === "bigint" ? salt.toString(16).padStart(64, "0") : hexText(salt);
  return shared().run("deployment", { init_code: hexText(initCode), salt: digits }) as ReturnType<typeof deployment>;
}

/** Returns the address at which `steps.deployContract` deploys this init code. It does not depend on the sender. */
export function contractAddress(contract: Deployment): string {
  checkNames(contract, ["initCode", "salt", "value", "gas", "actor"]);
  return deployment(contract).address;
}

/** Deploys a contract through the CREATE2 factory, which is the constructor's `msg.sender`. Without `gas`, the SDK estimates it. */
export function deployContract(step: Deployment & { value?: bigint; gas?: number; actor?: AddressLike }): StepInput {
  const { factory, input } = deployment(step);
  const fields = { type: "call_contract", address: factory, input, value: step.value?.toString(), gas: step.gas, actor: step.actor };
  return makeStep(step, ["initCode", "salt", "value", "gas", "actor"], fields);
}
