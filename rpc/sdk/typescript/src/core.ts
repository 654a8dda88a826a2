/** Runs the Rust SDK's WebAssembly module. `rpc/sdk/wasm` describes the frames that pass in and out. */
import { decoder, encoder, fromBase64, randomBytes, toHex } from "./bytes.js";
import { type ErrorDetails, InvalidInput, QuorateError } from "./errors.js";
import base64 from "./wasm.js";

export interface HttpRequest {
  node: number;
  path: string;
  content_type: string;
  timeout_ms: number;
}

/** The next effect of a task, or its result. */
export interface Frame {
  done?: unknown;
  error?: ErrorDetails;
  http?: HttpRequest;
  sleep_ms?: number;
  sign?: { key: string; messages: string[] };
  read_file?: string;
  bytes_max?: number;
  write_file?: string;
  warnings?: string[];
  body: Uint8Array;
}

interface Exports {
  memory: WebAssembly.Memory;
  reserve(capacity: number): number;
  exchange(): void;
}

const NO_BYTES = new Uint8Array();
const NEWLINE = 10;
/** The shared instance is replaced when its memory has grown beyond this size, because a memory cannot shrink. */
const KEPT_BYTES = 32 * 1024 * 1024;
let compiled: WebAssembly.Module | undefined;
let sharedCore: Core | undefined;

/** Writes JSON in which a bigint is exact, an inexact number is an error, and everything that has an address is that. */
function stringify(value: unknown): string {
  if (typeof value === "bigint") return value.toString();
  if (typeof value === "number" && !Number.isSafeInteger(value)) throw new InvalidInput(`${value} is not an exact whole number`);
  if (typeof value !== "object" || value === null) return JSON.stringify(value) ?? "null";
  if (Array.isArray(value)) return `[${value.map(stringify).join(",")}]`;
  if (value instanceof Date) return JSON.stringify(value.toJSON() ?? "Invalid Date");
  if (value instanceof Promise) throw new InvalidInput("an argument is a promise. Put `await` before it");
  const digits = (value as { address?: { hex?: string } }).address?.hex;
  if (digits !== undefined && Object.getPrototypeOf(value) !== Object.prototype) return JSON.stringify(digits);
  const members = Object.entries(value).filter(([, member]) => member !== undefined);
  return `{${members.map(([name, member]) => `${JSON.stringify(name)}:${stringify(member)}`).join(",")}}`;
}

/** One instance of the module. */
export class Core {
  readonly #exports = new WebAssembly.Instance((compiled ??= new WebAssembly.Module(fromBase64(base64)))).exports as unknown as Exports;
  readonly #random = toHex(randomBytes(16));
  #tasks = 0;
  #capacity = 0;
  #input = 0;

  /** Starts an operation, and returns its task's number and first frame. */
  start(operation: string, args: object): [number, Frame] {
    const task = this.#tasks++;
    return [task, this.exchange(task, { operation, arguments: args, random: `${this.#random}${task}` })];
  }

  /** Starts, resumes or cancels a task. */
  exchange(task: number, fields: object, body: Uint8Array = NO_BYTES): Frame {
    const { memory, reserve, exchange } = this.#exports;
    const header = encoder.encode(`${stringify({ task, elapsed_ms: Math.floor(performance.now()), unix_ms: Date.now(), ...fields })}\n`);
    const length = header.length + body.length;
    if (4 + length > this.#capacity) {
      this.#capacity = Math.max(2 * length, 64 * 1024);
      this.#input = reserve(this.#capacity) >>> 0;
    }
    new DataView(memory.buffer).setUint32(this.#input, length, true);
    const input = new Uint8Array(memory.buffer, this.#input + 4, length);
    input.set(header);
    input.set(body, header.length);
    try {
      exchange();
    } finally {
      if (this === sharedCore && memory.buffer.byteLength > KEPT_BYTES) sharedCore = undefined;
    }
    // The call can grow the memory, which replaces its buffer.
    const place = new DataView(memory.buffer, this.#input);
    const output = new Uint8Array(memory.buffer, place.getUint32(0, true), place.getUint32(4, true));
    const newline = output.indexOf(NEWLINE);
    const frame = JSON.parse(decoder.decode(newline < 0 ? output : output.subarray(0, newline))) as Frame;
    frame.body = newline < 0 ? NO_BYTES : output.slice(newline + 1);
    for (const warning of frame.warnings ?? []) console.warn(`warning: ${warning}`);
    return frame;
  }

  /** Runs an operation that needs no I/O. */
  run(operation: string, args: object = {}): unknown {
    return resultOf(this.start(operation, args)[1]);
  }
}

/** Returns the result of a finished task, or throws its error. */
export function resultOf(frame: Frame): unknown {
  if (frame.error) throw QuorateError.fromCore(frame.error);
  return frame.done;
}

/** Returns the instance for operations that keep no state. */
export function shared(): Core {
  return (sharedCore ??= new Core());
}
