/** Encodes and decodes transactions without a node. Most applications need only `Account.send`. */
import type * as api from "./api.js";
import { fromHex, toHex } from "./bytes.js";
import { shared } from "./core.js";
import { checkNames } from "./options.js";
import { keySignature } from "./signatures.js";
import type { AddressLike } from "./values.js";

export { contractAddress } from "./contracts.js";
export { keyName, signingInput } from "./signatures.js";

/** Returns the binary encoding of one step. */
export function encodeStep(step: api.StepInput): Uint8Array {
  return fromHex(shared().run("encode_step", { step }) as string);
}

/** Encodes exactly these steps. The result has the `body` and the `signing_bytes`. */
export function encode(body: {
  chainId: string;
  account: AddressLike;
  nonce: number | bigint;
  steps: api.StepInput[];
  validUntil?: number | bigint;
  sponsor?: AddressLike | null;
}): api.EncodedTxView {
  checkNames(body, ["chainId", "account", "nonce", "steps", "validUntil", "sponsor"]);
  return shared().run("encode", { ...body, chain_id: body.chainId, valid_until: body.validUntil }) as api.EncodedTxView;
}

/** Attaches signatures, which are given by key name, to an encoded body. ECDSA signatures need `chainId`. */
export function assemble(body: string, signatures: Record<string, Uint8Array>, chainId?: string): api.AssembledView {
  const pairs = Object.entries(signatures).map(([key, signature]) => keySignature(key, signature));
  return shared().run("assemble", { body, signatures: pairs, chain_id: chainId }) as api.AssembledView;
}

/** Decodes a signed transaction, and verifies its signatures for the given chain. */
export function decode(chainId: string, transaction: Uint8Array): api.EncodedTxView {
  return shared().run("decode", { chain_id: chainId, tx: toHex(transaction) }) as api.EncodedTxView;
}

/** Returns the id that an issuer's asset with this symbol has. */
export function assetId(symbol: string, issuer: AddressLike): string {
  return shared().run("asset_id", { symbol, issuer }) as string;
}

/** Returns the id of the hold that a step of `steps.createHold` creates in a transaction from `sender`. */
export function holdId(step: api.StepInput, sender: AddressLike): string {
  return shared().run("hold_id", { step, sender }) as string;
}
