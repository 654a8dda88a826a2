/** Key names, and the inputs and results of signing with each kind of key. */
import type { KeySignature } from "./api.js";
import { fromHex, toBytes, toHex } from "./bytes.js";
import { shared } from "./core.js";

/** The kind of a key. All except `ed25519` need protocol version 3. */
export type KeyKind = "ed25519" | "secp256k1" | "p256" | "passkey";

/** A passkey's signature, with the other parts of its WebAuthn assertion. */
export class Assertion extends Uint8Array {
  /** The assertion's `authenticatorData`. */
  readonly authenticatorData: Uint8Array;
  /** The assertion's `clientDataJSON`. */
  readonly clientData: Uint8Array;

  /** Combines the parts of an `AuthenticatorAssertionResponse`. */
  constructor(signature: ArrayBuffer | Uint8Array, authenticatorData: ArrayBuffer | Uint8Array, clientData: ArrayBuffer | Uint8Array) {
    super(new Uint8Array(signature));
    this.authenticatorData = new Uint8Array(authenticatorData);
    this.clientData = new Uint8Array(clientData);
  }

  /** Makes methods such as `slice` return plain bytes. @internal */
  static get [Symbol.species](): Uint8ArrayConstructor {
    return Uint8Array;
  }
}

/** Returns the name of a public key in PEM, DER or SEC1 form, or of an address. A SEC1 point and a passkey need `kind`. */
export function keyName(publicKey: string | Uint8Array, kind?: KeyKind): string {
  return shared().run("key_name", { public: toHex(toBytes(publicKey)), kind }) as string;
}

/** Returns the message itself for Ed25519, the digest that an ECDSA key signs, or a passkey's challenge. */
export function signingInput(kind: KeyKind, message: Uint8Array): Uint8Array {
  return kind === "ed25519" ? message : fromHex(shared().run("signing_input", { kind, message: toHex(message) }) as string);
}

/** Converts a signature into the form that the API and the core take. */
export function keySignature(key: string, signature: Uint8Array): KeySignature {
  const passkey = signature instanceof Assertion ? { authenticator_data: toHex(signature.authenticatorData), client_data: toHex(signature.clientData) } : {};
  return { key, signature: toHex(new Uint8Array(signature)), ...passkey };
}
