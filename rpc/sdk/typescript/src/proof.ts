/** Proofs that can be saved and verified offline. */
import { decoder, toBytes, toHex } from "./bytes.js";
import { shared } from "./core.js";
import { MIB, files } from "./platform.js";
import { Statement, type StatementJson } from "./statement.js";

/** The genesis document, as its JSON text or bytes or, in Node.js, as the path of its file. */
export type GenesisSource = string | Uint8Array;

/** Returns a genesis document in the form that the core takes. */
export function genesisHex(genesis: GenesisSource): string {
  const isPath = typeof genesis === "string" && !genesis.trimStart().startsWith("{");
  return toHex(isPath ? files().read(genesis, 32 * MIB) : genesis instanceof Uint8Array ? genesis : toBytes(String(genesis)));
}

/** A verified response. Check that `method` and `params` are the request that you expect. */
export interface ProvenResponse {
  method: string;
  params: Record<string, unknown>;
  /** The proven data, or `null` if the item is proven not to exist. */
  value: unknown;
  height: number;
  timestamp_ms: number;
}

/** A response with its proof, in the file format of `quorate proof verify`. */
export class Proof {
  readonly content: Uint8Array;

  constructor(content: string | Uint8Array) {
    this.content = toBytes(content);
  }

  /** Reads a proof file, without verifying it. */
  static load(path: string): Proof {
    return new Proof(files().read(path, 64 * MIB));
  }

  /** Writes the proof to a file. An existing file is replaced. */
  save(path: string): void {
    files().replace(path, this.toString());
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

  toString(): string {
    return decoder.decode(this.content);
  }
}
