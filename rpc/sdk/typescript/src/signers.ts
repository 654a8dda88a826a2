/** Signers: keys in memory, in WebCrypto, in an HSM or behind an external command. */
import { fromHex, randomBytes, toBytes, toHex } from "./bytes.js";
import { Core, shared } from "./core.js";
import { SignerFailed } from "./errors.js";
import { checkNames } from "./options.js";
import { type Pkcs11Key, type Sign, files, keys } from "./platform.js";
import { type KeyKind, keyName, keySignature, signingInput } from "./signatures.js";
import { Address } from "./values.js";

const KEY_FILE_BYTES = 4096;

interface KeyFile {
  public: string;
  kind: KeyKind;
  seed?: string;
  encrypted?: true;
  pkcs11?: Pkcs11Key;
  command?: string[];
}

/** Reads a key file in a separate instance, because only that gives back the 64 MiB of the key derivation. */
function readKeyFile(content: Uint8Array, passphrase?: string, identity?: boolean): KeyFile {
  return new Core().run("read_key_file", { file: toHex(content), passphrase, identity }) as KeyFile;
}

function imported(content: string | Uint8Array, expected?: KeyKind): LocalSigner {
  const { seed, kind } = new Core().run("import_secret", { file: toHex(toBytes(content)), kind: expected }) as Required<KeyFile>;
  return new LocalSigner(fromHex(seed), kind);
}

/** Returns a signer after verifying a test signature, so that nobody gets the address of a key that could never spend its money. */
export async function tested<Tested extends Signer>(signer: Tested): Promise<Tested> {
  try {
    const signature = await signer.sign(fromHex(shared().run("test_message", {}) as string));
    shared().run("check_test_signature", { signature: keySignature(signer.publicKey, signature) });
  } catch (error) {
    throw new SignerFailed(`the key failed its test signature: ${error instanceof Error ? error.message : String(error)}`);
  }
  return signer;
}

/** A key that signs transactions. */
export class Signer {
  /** The address of the account that was created with this key. */
  readonly address: Address;
  /** The key's name, as 64 hexadecimal digits. For Ed25519, it is the public key. */
  readonly publicKey: string;
  /** The kind of the key. */
  readonly kind: KeyKind;

  /** Creates a signer of your own. `sign` must return the signature of `encoding.signingInput(kind, message)`. */
  constructor(
    publicKey: string,
    /** Signs one message. */
    readonly sign: Sign,
  ) {
    this.address = new Address(new Address(publicKey).bech32m);
    this.publicKey = this.address.hex;
    this.kind = this.address.kind;
  }

  /** Signs several messages, one after the other. */
  async signMany(messages: Uint8Array[]): Promise<Uint8Array[]> {
    const signatures = [];
    for (const message of messages) signatures.push(await this.sign(message));
    return signatures;
  }

  /** Creates a new key in memory. The default kind is `ed25519`. */
  static generate(kind: KeyKind = "ed25519"): LocalSigner {
    return new LocalSigner(randomBytes(32), kind);
  }

  /** Reads an unencrypted key from the content of a PKCS#8 or SEC1 file in PEM or DER form. */
  static fromPkcs8(content: string | Uint8Array): LocalSigner {
    return imported(content);
  }

  /** Reads a secp256k1 key from 64 hexadecimal digits, as wallets export it. */
  static fromEthereumKey(digits: string): LocalSigner {
    return imported(digits, "secp256k1");
  }

  /**
   * Uses a key behind a function, such as a call to a key service. `publicKey` has any form that `encoding.keyName` takes.
   *
   * For Ed25519, `sign` gets the message. For ECDSA, it gets a 32-byte digest, and can return DER with a high `s`. The key
   * makes a test signature first.
   */
  static async fromCallback(publicKey: string | Uint8Array, sign: Sign, kind?: KeyKind): Promise<Signer> {
    const signer: Signer = new Signer(keyName(publicKey, kind), (message) => sign(signingInput(signer.kind, message)));
    return tested(signer);
  }

  /**
   * Uses an Ed25519 or P-256 key pair of WebCrypto, whose private key need not be extractable. It makes a test signature first.
   *
   * @param keyPair
   */
  static async fromCryptoKeyPair({ publicKey, privateKey }: CryptoKeyPair): Promise<Signer> {
    const algorithm = privateKey.algorithm.name === "ECDSA" ? { name: "ECDSA", hash: "SHA-256" } : "Ed25519";
    const sign: Sign = async (message) => new Uint8Array(await crypto.subtle.sign(algorithm, privateKey, message as BufferSource));
    return tested(new Signer(keyName(new Uint8Array(await crypto.subtle.exportKey("spki", publicKey))), sign));
  }

  /** Reads the content of a plain or encrypted key file. It never runs a command or loads a library. */
  static fromJson(content: string | Uint8Array, passphrase?: string): LocalSigner {
    const { seed, kind, encrypted } = readKeyFile(toBytes(content), passphrase);
    if (!seed) throw new SignerFailed(encrypted ? "the key is encrypted, so it needs a passphrase" : "the key file has no secret key");
    return new LocalSigner(fromHex(seed), kind);
  }

  /**
   * Opens a key file of `quorate keys` in Node.js. Such a file can name a library or a command to run, so you must trust it.
   *
   * A missing passphrase comes from `QUORATE_PASSPHRASE_FILE`, `QUORATE_PASSPHRASE` or the terminal. The same holds for the
   * PIN of an HSM, with `QUORATE_PIN_FILE` and `QUORATE_PIN`. With `identity`, the file can also be a validator's identity key,
   * for `Client.signTerms` and `Client.signVaults`.
   */
  static async fromFile(path: string, options: { passphrase?: string; pin?: string; identity?: boolean } = {}): Promise<Signer> {
    checkNames(options, ["passphrase", "pin", "identity"]);
    const content = files().readPrivate(path, KEY_FILE_BYTES);
    const key = readKeyFile(content, options.passphrase, options.identity);
    if (key.seed) return new LocalSigner(fromHex(key.seed), key.kind);
    if (key.command) return Signer.fromCallback(key.public, keys().command(key.command));
    if (key.pkcs11) return Signer.fromCallback(key.public, await keys().pkcs11(key.pkcs11, key.kind !== "ed25519", options.pin));
    return Signer.fromJson(content, await keys().secret(`Passphrase of ${path}`, "QUORATE_PASSPHRASE"));
  }
}

/** A key in this process's memory. */
export class LocalSigner extends Signer {
  readonly #seed: string;

  /** Uses a secret key of 32 bytes. The default kind is `ed25519`. */
  constructor(seed: Uint8Array, kind: KeyKind = "ed25519") {
    super(shared().run("public_key", { kind, seed: toHex(seed) }) as string, async (message) => (await this.signMany([message]))[0]);
    this.#seed = toHex(seed);
  }

  /** Signs several messages at once. */
  override async signMany(messages: Uint8Array[]): Promise<Uint8Array[]> {
    return (shared().run("sign", { kind: this.kind, seed: this.#seed, messages: messages.map(toHex) }) as string[]).map(fromHex);
  }

  /** Returns the text of a key file, which is encrypted if there is a passphrase. */
  toKeyFile(passphrase?: string): string {
    return new Core().run("write_key_file", { kind: this.kind, seed: this.#seed, passphrase, random: toHex(randomBytes(40)) }) as string;
  }

  /** Creates a key file that only its owner can read, in Node.js. It never overwrites a file. */
  save(path: string, passphrase?: string): void {
    files().createPrivate(path, this.toKeyFile(passphrase));
  }
}
