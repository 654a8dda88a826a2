/** Proofs that can be saved and verified offline. */
import { decoder, toBytes, toHex } from "./bytes.js";
import { shared } from "./core.js";
import { type DecodedLog, fromCore } from "./decoded.js";
import { checkNames } from "./options.js";
import { MIB, files } from "./platform.js";
import { Disclosure, type DisclosureJson } from "./private-records.js";
import { type CompilerOutput, type SolidityArgument, type Variable, compilerText, toCore } from "./solidity.js";
import { Statement, type StatementJson } from "./statement.js";
import type { Asset } from "./values.js";

/** The size limit of a disclosure. The core applies a lower one to other proofs. */
const PROOF_BYTES = 256 * MIB;

/** The genesis document, as its JSON text or bytes or, in Node.js, as the path of its file. */
export type GenesisSource = string | Uint8Array;

/** Returns a genesis document in the form that the core takes. */
export function genesisHex(genesis: GenesisSource): string {
  const isPath = typeof genesis === "string" && !genesis.trimStart().startsWith("{");
  return toHex(isPath ? files().read(genesis, 32 * MIB) : genesis instanceof Uint8Array ? genesis : toBytes(String(genesis)));
}

/** A verified response. Check that `method` and `params` are the request that you expect. */
export interface ProvenResponse {
  /** The API method that was called. */
  method: string;
  /** The parameters of the call. */
  params: Record<string, unknown>;
  /** The proven data, or `null` if the item is proven not to exist. */
  value: unknown;
  /** The height of the block that the proof refers to. */
  height: number;
  /** The timestamp of the block at `height`, in Unix milliseconds. */
  timestamp_ms: number;
}

/** The facts that the verifier of a contract's proof supplies, because a proof file could lie about them. */
export interface ContractTrust {
  /** The contract or linked asset that the proof must be about. */
  address: string | Asset | { readonly address: string };
  /** A recent validator set (`EPOCH:HASH`) from a source that you trust. */
  trustedCheckpoint?: string;
}

/** The code at an address. Without a contract, `code` is `0x` and `codeHash` is `null`. */
export interface ProvenCode {
  /** The Ethereum address that the proof is about. */
  address: string;
  /** The deployed bytecode. */
  code: string;
  /** The Keccak-256 hash of the code. */
  codeHash: string | null;
  /** The height of the block whose state is proven. */
  height: number;
  /** The timestamp of the block at `height`, in Unix milliseconds. */
  timestampMs: number;
}

/** The decoded logs that one contract emitted in a transaction. */
export interface ProvenLogs {
  /** The id of the transaction. */
  transactionId: string;
  /** The logs, in the order in which the contract emitted them. */
  logs: DecodedLog[];
  /** The height of the block that contains the transaction. */
  height: number;
  /** The timestamp of the block at `height`, in Unix milliseconds. */
  timestampMs: number;
}

/** Converts a result of the core, whose own fields have names in snake case. */
export function resultFromCore(result: unknown): unknown {
  const camel = (name: string): string => name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
  return Object.fromEntries(Object.entries(result as object).map(([name, value]) => [camel(name), fromCore(value)]));
}

/** A response with its proof, in the file format of `quorate proof verify`. */
export class Proof {
  readonly #content: Uint8Array;

  /** Wraps the content of a proof file, without verifying it. */
  constructor(content: string | Uint8Array) {
    this.#content = toBytes(content);
  }

  /** The file. Logging a proof does not show it, because a disclosure reveals private fields. */
  get content(): Uint8Array {
    return this.#content;
  }

  /** Reads a proof file, without verifying it. */
  static load(path: string): Proof {
    return new Proof(files().read(path, PROOF_BYTES));
  }

  /** Writes the proof to a file. An existing file is replaced. */
  save(path: string): void {
    files().replace(path, this.content);
  }

  /** Verifies the proof without a node, or throws `Unverified`. */
  verify(genesis: GenesisSource, trustedCheckpoint?: string): ProvenResponse {
    const args = { proof: toHex(this.content), genesis: genesisHex(genesis), trusted_checkpoint: trustedCheckpoint };
    return shared().run("verify_proof", args) as ProvenResponse;
  }

  /** Verifies the proof of a statement as {@link verify} does. Check that its account, asset and period are the expected ones. */
  verifyStatement(genesis: GenesisSource, trustedCheckpoint?: string): Statement {
    const args = { proof: toHex(this.content), genesis: genesisHex(genesis), trusted_checkpoint: trustedCheckpoint };
    return new Statement(shared().run("verify_statement", args) as StatementJson);
  }

  /** Verifies a disclosure from a collection. Check that each record's commitment, writer and `current` are the expected ones. */
  verifyDisclosure(genesis: GenesisSource, options: { collection: string; trustedCheckpoint?: string }): Disclosure {
    checkNames(options, ["collection", "trustedCheckpoint"]);
    const args = { proof: toHex(this.content), genesis: genesisHex(genesis), trusted_checkpoint: options.trustedCheckpoint };
    return new Disclosure(shared().run("verify_disclosure", { ...args, collection: options.collection }) as DisclosureJson);
  }

  #verifyContract(operation: string, genesis: GenesisSource, { address, trustedCheckpoint }: ContractTrust, more: object): unknown {
    const args = { proof: toHex(this.content), genesis: genesisHex(genesis), trusted_checkpoint: trustedCheckpoint };
    return resultFromCore(shared().run(operation, { ...args, contract: toCore((address as { address?: string } | undefined)?.address ?? address), ...more }));
  }

  /** Verifies the value of a storage variable. The slot is computed from your `layout`, which a linked asset does not need. */
  verifyVariable(genesis: GenesisSource, options: ContractTrust & { layout?: CompilerOutput; name: string; keys?: SolidityArgument[] }): Variable {
    checkNames(options, ["address", "layout", "name", "keys", "trustedCheckpoint"]);
    const { layout, name, keys = [] } = options;
    return this.#verifyContract("verify_variable", genesis, options, { layout: compilerText(layout), name, keys: toCore(keys) }) as Variable;
  }

  /** Verifies the code at an address. */
  verifyCode(genesis: GenesisSource, options: ContractTrust): ProvenCode {
    checkNames(options, ["address", "trustedCheckpoint"]);
    return this.#verifyContract("verify_code", genesis, options, {}) as ProvenCode;
  }

  /** Verifies the proof of a receipt, and decodes the logs that one contract emitted. A linked asset needs no `abi`. */
  verifyLogs(genesis: GenesisSource, options: ContractTrust & { abi?: CompilerOutput }): ProvenLogs {
    checkNames(options, ["address", "abi", "trustedCheckpoint"]);
    return this.#verifyContract("verify_logs", genesis, options, { abi: compilerText(options.abi) }) as ProvenLogs;
  }

  /** Returns the text of the file. */
  toString(): string {
    return decoder.decode(this.content);
  }
}
