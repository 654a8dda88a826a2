/** An EIP-1193 provider through which viem and ethers send as a native account. */
import { InvalidInput, QuorateError } from "./errors.js";
import type { Eip1193Provider } from "./wallets.js";

/** The code of EIP-1193 for a provider that cannot reach the chain. */
const DISCONNECTED = 4900;
const INVALID_PARAMETERS = -32602;

/** A JSON-RPC error in the form of EIP-1193. A revert has the code 3, and its revert data in `data`. */
export class ProviderRpcError extends Error {
  /** The name of this class. */
  override readonly name = "ProviderRpcError";

  /** @internal */
  constructor(
    /** The error code of JSON-RPC or EIP-1193. */
    readonly code: number,
    message: string,
    /** The details that the node sent with its error. */
    readonly data?: unknown,
  ) {
    super(message);
  }
}

interface Response {
  result?: unknown;
  error?: { code: number; message: string; data?: unknown };
}

/** Turns `eth_sendTransaction` into a native contract call, and passes reads to the Ethereum API. Use `Account.provider`. */
export class NativeProvider implements Eip1193Provider {
  readonly #run: (request: string) => Promise<unknown>;

  /** @internal */
  constructor(run: (request: string) => Promise<unknown>) {
    this.#run = run;
  }

  /** Answers one JSON-RPC request, or throws a {@link ProviderRpcError}. */
  readonly request = async (request: { method: string; params?: unknown }): Promise<unknown> => {
    const { method, params } = request;
    const { result, error } = (await this.#run(JSON.stringify({ method, params })).catch((cause: unknown) => {
      if (!(cause instanceof QuorateError)) throw cause;
      throw new ProviderRpcError(cause instanceof InvalidInput ? INVALID_PARAMETERS : DISCONNECTED, cause.message);
    })) as Response;
    if (error) throw new ProviderRpcError(error.code, error.message, error.data);
    return result;
  };

  /** Accepts a listener, which is never called, because the account and the chain never change. */
  readonly on: (event: string, listener: (...args: never[]) => void) => this = () => this;
  /** Does nothing, because no listener is stored. */
  readonly removeListener = this.on;
}
