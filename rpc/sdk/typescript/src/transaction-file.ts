/** The file that carries a transaction from one signer to the next. `quorate tx sign` uses the same format. */
import type * as api from "./api.js";
import { toBytes, toHex } from "./bytes.js";
import { shared } from "./core.js";
import { Driver } from "./driver.js";
import { MIB, files } from "./platform.js";
import { keySignature } from "./signatures.js";
import type { Signer } from "./signers.js";
import { Address, type AddressLike } from "./values.js";

/** An explanation of a transaction for a signer. Convert it to a string to show both the lines and the warnings. */
export class Description {
  /** The lines of text that describe the transaction. */
  readonly lines: string[];
  /** The warnings that a signer should read before signing. */
  readonly warnings: string[];

  /** @internal */
  constructor({ lines, warnings }: api.Description) {
    this.lines = lines;
    this.warnings = warnings;
  }

  /** Returns the lines, followed by the warnings. */
  toString(): string {
    return [...this.lines, ...this.warnings.map((warning) => `Warning: ${warning}`)].join("\n");
  }
}

/** The signatures that one account has given to a transaction. */
export interface Approval {
  /** The address of the sender, the sponsor or the actor of a step, in hexadecimal. */
  account: string;
  /** The total weight of the account's keys that have a valid signature in the file. */
  weight: number;
  /** The weight that the account needs. */
  threshold: number;
  /** The account's keys that have signed. */
  signed: string[];
  /** The account's other keys. */
  missing: string[];
}

/** The state of a transaction file on the chain. */
export interface Approvals {
  /** The accounts that must sign, starting with the sender. Before the chain's first block, a verifying client lists none. */
  accounts: Approval[];
  /** The reason why the file cannot be committed any more, if its nonce is used or it has expired. */
  void: string | null;
  /** The keys in the file that may not sign it. Nodes reject the transaction until their signatures are removed. */
  foreign: string[];
}

/** A transaction with the signatures that it has collected so far. */
export class TransactionFile {
  /** The content of the file. */
  readonly data: Uint8Array;
  /** The transaction as it is signed. Its `signers` are the keys whose signatures are valid. */
  readonly content: api.EncodedTxView;
  readonly #text: string;

  /** Parses the content of a transaction file. */
  constructor(text: string | Uint8Array) {
    this.data = toBytes(text);
    const parsed = shared().run("read_transaction_file", { file: toHex(this.data) }) as { text: string; content: api.EncodedTxView };
    this.content = parsed.content;
    this.#text = parsed.text;
  }

  /** Reads a transaction file. */
  static load(path: string): TransactionFile {
    return new TransactionFile(files().read(path, MIB));
  }

  /** Writes the file. An existing file is replaced. */
  save(path: string): void {
    files().replace(path, this.#text);
  }

  /** Describes the transaction without a node. `Client.review` also confirms the decimals of its assets. */
  describe(): Description {
    return new Description(this.content.description);
  }

  /** Returns a copy with one more signature. This needs no node. */
  async sign(signer: Signer): Promise<TransactionFile> {
    const args = { file: toHex(this.data), signer: signer.publicKey };
    return new TransactionFile(((await new Driver(shared(), []).run("sign_transaction_file", args, [signer])) as { text: string }).text);
  }

  /** Returns a copy with a signature that was made elsewhere, such as by a wallet or, as an `Assertion`, by a passkey. */
  attach(key: AddressLike, signature: Uint8Array): TransactionFile {
    const args = { file: toHex(this.data), signature: keySignature(new Address(key).hex, signature) };
    return new TransactionFile((shared().run("attach_signature", args) as { text: string }).text);
  }

  /** Returns a copy that also has the signatures of another copy of the same transaction. This needs no node. */
  merge(other: TransactionFile): TransactionFile {
    const args = { file: toHex(this.data), other: { file: toHex(other.data) } };
    return new TransactionFile((shared().run("merge_transaction_files", args) as { text: string }).text);
  }

  /** Returns a copy without the signature of a key. Copies that others hold keep it, so this withdraws no approval. */
  removeSignature(key: AddressLike): TransactionFile {
    return new TransactionFile((shared().run("remove_signature", { file: toHex(this.data), key }) as { text: string }).text);
  }

  /** Returns the text of the file. */
  toString(): string {
    return this.#text;
  }
}
