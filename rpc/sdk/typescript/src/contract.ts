/** A contract with its ABI, which builds calls, reads, and decodes and proves what the contract did. */
import type * as api from "./api.js";
import { toHex } from "./bytes.js";
import { shared } from "./core.js";
import { type Decoded, type DecodedLog, fromCore } from "./decoded.js";
import type { Driver } from "./driver.js";
import { type ErrorDetails, QuorateError } from "./errors.js";
import { checkNames } from "./options.js";
import { Proof, resultFromCore } from "./proof.js";
import type { Committed } from "./records.js";
import { type CompilerOutput, type SolidityArgument, type Variable, compilerText, toCore } from "./solidity.js";
import { type AddressLike, Amount, type Asset, makeStep, written } from "./values.js";

/** The options of a step that calls or deploys a contract. */
export interface CallOptions {
  /** The native units to send. */
  value?: bigint;
  /** The gas limit. Without it, the SDK estimates the limit. */
  gas?: number;
}

/** The options of a deployment. */
export interface DeployOptions extends CallOptions {
  /** A number or 32 bytes. The address depends only on the code, the arguments and the salt, whose default is 0. */
  salt?: bigint | Uint8Array;
}

/** Returns a result in which the core reports errors, so that it can add the decoded revert to them. */
export function succeeded(result: unknown): unknown {
  const { error, ok } = result as { error?: ErrorDetails; ok?: unknown };
  if (error) throw QuorateError.fromCore(error);
  return ok;
}

/** A contract or a linked asset. Get one from `Client.contract`, `Client.deployment` or `Account.deploy`. */
export class Contract {
  /** The Ethereum address, with its checksum. */
  readonly address: string;
  /** The ABI as JSON text. */
  readonly abi: string;
  readonly #layout?: string;
  readonly #driver: Driver;

  /** @internal */
  constructor(driver: Driver, address: string | Asset, abi?: CompilerOutput, layout?: CompilerOutput) {
    const opened = shared().run("open_contract", { contract: toCore(address), abi: compilerText(abi), layout: compilerText(layout) });
    ({ address: this.address, abi: this.abi, layout: this.#layout } = opened as { address: string; abi: string; layout?: string });
    this.#driver = driver;
  }

  #function(name: string, args: SolidityArgument[]): object {
    return { contract: this.address, abi: this.abi, function: name, arguments: toCore(args) };
  }

  /** Returns the step that calls a function, for `send` or `prepare`. `name` can be a signature, to choose an overload. */
  step(name: string, args: SolidityArgument[] = [], options: CallOptions & { actor?: AddressLike } = {}): api.StepInput {
    const value = options.value?.toString();
    const assets = Object.values(args).flatMap((argument) => (argument instanceof Amount ? [argument.asset.id] : []));
    const call = shared().run("encode_call", { ...this.#function(name, args), value, assets }) as { input: string; payee: number | null };
    const payee = call.payee === null ? undefined : toCore(written(args[call.payee]));
    return makeStep(options, ["value", "gas", "actor"], { type: "call_contract", address: this.address, input: call.input, payee, value, gas: options.gas, actor: options.actor });
  }

  /** Runs a function without a transaction, and returns its result. **The result has no proof**, unlike that of {@link variable}. */
  async read(name: string, args: SolidityArgument[] = [], options: { from?: AddressLike; height?: number } = {}): Promise<unknown> {
    checkNames(options, ["from", "height"]);
    return fromCore(succeeded(await this.#driver.run("read_contract", { ...this.#function(name, args), from: toCore(options.from), height: options.height })));
  }

  /** Decodes the logs that this contract emitted in a transaction. It omits the events that the ABI lacks. */
  logs(transaction: Committed): DecodedLog[] {
    return fromCore(shared().run("decode_logs", { contract: this.address, abi: this.abi, events: transaction.events })) as DecodedLog[];
  }

  /** Decodes the revert data of an error from `send`, `prepare` or `submit`, if it is an error that the ABI or Solidity defines. */
  revert(error: unknown): Decoded | undefined {
    if (!(error instanceof QuorateError && error.revertData)) return undefined;
    return (fromCore(shared().run("decode_revert", { abi: this.abi, data: toHex(error.revertData) })) as Decoded | null) ?? undefined;
  }

  #storage(operation: string, name: string, keys: SolidityArgument[], options: { height?: number }): Promise<unknown> {
    checkNames(options, ["height"]);
    return this.#driver.run(operation, { contract: this.address, layout: this.#layout, name, keys: toCore(keys), ...options });
  }

  /** Reads a storage variable, with a key for each mapping or array. It is verified if the client has a genesis document. */
  async variable(name: string, keys: SolidityArgument[] = [], options: { height?: number } = {}): Promise<Variable> {
    return resultFromCore(await this.#storage("contract_variable", name, keys, options)) as Variable;
  }

  /** Fetches the proof of a storage variable, for {@link Proof.verifyVariable}. */
  async proveVariable(name: string, keys: SolidityArgument[] = [], options: { height?: number } = {}): Promise<Proof> {
    return new Proof((await this.#storage("prove_variable", name, keys, options)) as string);
  }

  /** Fetches the proof of the contract's code, for {@link Proof.verifyCode}. */
  async proveCode(options: { height?: number } = {}): Promise<Proof> {
    checkNames(options, ["height"]);
    return new Proof((await this.#driver.run("prove_code", { contract: this.address, ...options })) as string);
  }
}

/** Returns the contract that an artifact will become, and the step that deploys it. */
export function deployment(driver: Driver, artifact: CompilerOutput, args: SolidityArgument[], options: DeployOptions & { actor?: AddressLike }): { contract: Contract; step: api.StepInput } {
  const { salt, gas, actor } = options;
  const value = options.value?.toString();
  const given = { artifact: compilerText(artifact), arguments: toCore(args), salt: salt instanceof Uint8Array ? toHex(salt) : salt?.toString(16).padStart(64, "0"), value };
  const { factory, input, address } = shared().run("encode_deployment", given) as { factory: string; input: string; address: string };
  const step = makeStep(options, ["salt", "value", "gas", "actor"], { type: "call_contract", address: factory, input, value, gas, actor });
  return { contract: new Contract(driver, address, given.artifact), step };
}
