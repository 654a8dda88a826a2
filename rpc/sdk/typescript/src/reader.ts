/**
 * The entry point `quorate/reader`, for pages that only read and verify. It contains the explorer's small verifier instead of
 * the SDK's core, so it must not import `core.ts`.
 */
import type * as api from "./api.js";
import { decoder, encoder, fromBase64, toBytes } from "./bytes.js";
import { InvalidInput, NotFound, QuorateError, Rejected, Unavailable, Unverified } from "./errors.js";
import { checkNames } from "./options.js";
import { isLoopback, platform } from "./platform.js";
import type { ProvenResponse } from "./proof.js";
import base64 from "./verifier-wasm.js";

export type * as api from "./api.js";
export { InvalidInput, NotFound, QuorateError, Rejected, Unavailable, Unverified } from "./errors.js";
export type { ProvenResponse } from "./proof.js";

/** The methods that read the history instead of the state. */
const HISTORY = ["block", "block_by_hash", "block_results", "header", "tx"];
/** The maximum size of the validator set changes that one read fetches, which is that of a proof file. */
const CHANGES_BYTES = 64 * 1024 * 1024;

/** The settings of a {@link Reader}. */
export interface ReaderOptions {
  /** The text or the bytes of the genesis document. */
  genesis: string | Uint8Array;
  /** A recent validator set (`EPOCH:HASH`) from a source that you trust. */
  trustedCheckpoint?: string;
  /** The API token, if the nodes require one. */
  token?: string;
  /** Allows a token for an http URL that is not on loopback, although the network can read it. */
  allowHttpToken?: boolean;
  /** The time limit of one request, in milliseconds. The default is 10,000. */
  requestTimeoutMs?: number;
}

/** The result of the verifier, which `rpc/verifier` describes. */
interface Verdict extends ProvenResponse {
  valid: boolean;
  chain_id: string | null;
  reason: string;
  trusted?: string;
  known?: string;
}

interface Envelope {
  result?: { proof?: api.Proof; ends?: api.EpochEnd[] };
  error?: { message: string; data?: { reason?: string; proof?: api.Proof } };
}

interface Freshness {
  height?: number | "latest";
  min_height?: number;
  max_age_ms?: number;
}

interface Exports {
  put(input: number, byte: number): void;
  verify(): number;
  take(index: number): number;
}

let compiled: Promise<WebAssembly.Module> | undefined;

/** Runs the verifier in a new instance, which gives its memory back. */
async function runVerifier(inputs: (string | Uint8Array)[]): Promise<Verdict> {
  const instance = await WebAssembly.instantiate(await (compiled ??= WebAssembly.compile(fromBase64(base64))));
  const { put, verify, take } = instance.exports as unknown as Exports;
  try {
    inputs.forEach((content, input) => toBytes(content).forEach((byte) => put(input, byte)));
    return JSON.parse(decoder.decode(Uint8Array.from({ length: verify() }, (_, index) => take(index)))) as Verdict;
  } catch (error) {
    throw new Unverified(`the verifier failed, perhaps because the proof is too large: ${String(error)}`);
  }
}

/** Keeps the digits of a number above 2^53 where JavaScript can, because the verifier compares them with the proof. */
function exact(_: string, value: unknown, context?: { source?: string }): unknown {
  const { rawJSON } = JSON as { rawJSON?: (text: string) => unknown };
  return typeof value === "number" && !Number.isSafeInteger(value) && rawJSON && context?.source ? rawJSON(context.source) : value;
}

/** Rejects a URL at which the network could read a token, as the core does for a full client. A page's URL may be relative. */
function checkTokenUrl(url: string): void {
  const page = (globalThis as { location?: { href: string } }).location?.href;
  if (!URL.canParse(url, page)) throw new InvalidInput("a node's URL must have the form http://HOST:PORT or https://HOST:PORT");
  const parsed = new URL(url, page);
  if (parsed.protocol === "https:" || isLoopback(parsed)) return;
  throw new InvalidInput(
    `cannot send a token to ${parsed.host}, because plain HTTP would expose it to the network. Use an https:// URL. On a network that you trust, set the option allowHttpToken`,
  );
}

/** A client that only reads, and verifies every response against the genesis document. */
export class Reader {
  readonly #urls: string[];
  readonly #options: ReaderOptions;
  /** The verified validator sets, and the last epoch among them. */
  #known = { sets: "", epoch: 0 };
  /** The highest block that a verified proof has shown. */
  #seen = 0;

  /** Creates a reader of the nodes with these URLs. It uses the first one until that fails. */
  constructor(nodes: string | string[], options: ReaderOptions) {
    checkNames(options, ["genesis", "trustedCheckpoint", "token", "allowHttpToken", "requestTimeoutMs"]);
    if (!options.genesis) throw new InvalidInput("a reader needs the option `genesis`, with the text of the genesis document");
    this.#urls = [nodes].flat();
    if (options.token && !options.allowHttpToken) this.#urls.forEach(checkTokenUrl);
    this.#options = options;
  }

  /**
   * Calls a method that has a proof, such as `account` or `tx`, and returns the verified response. It tries each node once.
   * The latest state is never older than a block that an earlier read or proof file has shown.
   */
  async read<M extends keyof api.Methods>(method: M, params?: api.Methods[M]["params"]): Promise<ProvenResponse> {
    if (method === "statement" || method.startsWith("private_")) throw new InvalidInput(`a reader cannot call ${method}. Use Client`);
    let failure: QuorateError = new InvalidInput("a reader needs the URL of at least one node");
    for (const url of [...this.#urls]) {
      try {
        return await this.#readAt(url, method, (params ?? {}) as Freshness);
      } catch (error) {
        if (!(error instanceof QuorateError) || error instanceof InvalidInput) throw error;
        if (failure instanceof InvalidInput || failure instanceof Unavailable) failure = error;
        this.#urls.push(...this.#urls.splice(this.#urls.indexOf(url), 1));
      }
    }
    throw failure;
  }

  /** Verifies a proof file without a node, or throws `Unverified`. Check that `method` and `params` are the ones that you expect. */
  async verify(proof: string | Uint8Array): Promise<ProvenResponse> {
    const verdict = await runVerifier([proof, this.#options.genesis, this.#options.trustedCheckpoint ?? "", this.#known.sets]);
    if (!verdict.valid) throw new (verdict.chain_id === null ? InvalidInput : Unverified)(verdict.reason);
    const epoch = Number.parseInt(verdict.trusted ?? "0");
    if (verdict.known && epoch > this.#known.epoch) this.#known = { sets: verdict.known, epoch };
    const { method, params, value, height, timestamp_ms } = verdict;
    this.#seen = Math.max(this.#seen, height);
    return { method, params, value, height, timestamp_ms };
  }

  async #readAt(url: string, method: string, given: Freshness): Promise<ProvenResponse> {
    const isState = !HISTORY.includes(method);
    const isLatest = (given.height ?? "latest") === "latest" && method !== "tx" && method !== "block_by_hash";
    const minHeight = Math.max(given.min_height ?? 0, isLatest ? this.#seen : 0);
    const params = { ...given, ...(isState ? { min_height: minHeight } : {}), prove: true };
    const { result, error } = await this.#call(url, method, params);
    const epoch = (result ?? error?.data)?.proof?.block?.header?.epoch;
    if (error && epoch === undefined) {
      const reason = error.data?.reason ?? "unknown";
      if (reason === "not_found" && isState) throw new Unverified("the node reports that the item does not exist, but gives no proof");
      throw new (reason === "not_found" ? NotFound : Rejected)(String(error.message), { reason });
    }
    const light = await this.#changesUpTo(url, epoch ?? 0);
    const response = await this.verify(JSON.stringify({ quorate_proof: 1, method, params, result, error, light }));
    if (response.height < minHeight) throw new Unverified("the response is older than a block that was seen before");
    if (Date.now() - response.timestamp_ms > (given.max_age_ms ?? Infinity)) throw new Unverified("the response is older than max_age_ms allows");
    return response;
  }

  /** Fetches the validator set changes from the last known epoch to the given one, without verifying them. */
  async #changesUpTo(url: string, epoch: number): Promise<api.EpochEnd[]> {
    const first = this.#known.epoch;
    const changes: api.EpochEnd[] = [];
    for (let bytes = 0; first + changes.length < epoch; ) {
      const ends = (await this.#call(url, "light", { from: first + changes.length })).result?.ends;
      if (!Array.isArray(ends) || ends.length === 0 || (bytes += JSON.stringify(ends).length) > CHANGES_BYTES) {
        throw new Unverified("the validator set changes that the response needs are missing or too large");
      }
      changes.push(...ends.slice(0, Math.min(100, epoch - first - changes.length)));
    }
    return changes;
  }

  async #call(url: string, method: string, params: object): Promise<Envelope> {
    const { token, requestTimeoutMs = 10_000 } = this.#options;
    const headers = { "content-type": "application/json", ...(token ? { authorization: `Bearer ${token.trim()}` } : {}) };
    const body = encoder.encode(JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }));
    try {
      const [status, response] = await platform.post({ url, headers, body, timeoutMs: requestTimeoutMs });
      const { result, error } = JSON.parse(decoder.decode(response), exact) as Envelope;
      if (!result && !error) throw new Error(`HTTP ${status} without a result`);
      return { result, error };
    } catch (error) {
      throw new Unavailable(`no valid response from the node at ${url}: ${String(error)}`, { temporary: true });
    }
  }
}
