// Runs the SDK's WebAssembly core, which does all decoding, verification and wording. The page only performs the core's
// effects: HTTP requests, pauses and signatures. `rpc/sdk/wasm` describes the frames that pass in and out.

/** @import { Board } from "./board.js" */
/** @import { KeySignature } from "./signers.js" */

/**
 * @typedef {object} Frame The next effect of a task, or its result.
 * @property {unknown} [done]
 * @property {{ kind: string, message: string, reason?: string }} [error]
 * @property {{ path: string, content_type: string, timeout_ms: number }} [http]
 * @property {{ messages: string[] }} [sign]
 * @property {number} [sleep_ms]
 * @property {Uint8Array<ArrayBuffer>} body
 */

/** @typedef {{ memory: WebAssembly.Memory, reserve(capacity: number): number, exchange(): void }} Exports */

const NEWLINE = 10;
const DIGITS = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));

/** @param {ArrayBuffer | Uint8Array | string} content Bytes, or text that is encoded as UTF-8. */
export function toHex(content) {
  const bytes = typeof content === "string" ? new TextEncoder().encode(content) : new Uint8Array(content);
  return Array.from(bytes, (byte) => DIGITS[byte]).join("");
}

/** @param {string} digits */
export function fromHex(digits) {
  return Uint8Array.from(digits.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));
}

export function randomBytes() {
  return crypto.getRandomValues(new Uint8Array(32));
}

/** @param {unknown} error An exception, or the plain object that a wallet throws. */
export function messageOf(error) {
  return String(/** @type {{ message?: string } | null} */ (error)?.message ?? error);
}

/**
 * @template Result
 * @param {Frame} frame The last frame of a task.
 */
function resultOf(frame) {
  if (frame.error) throw Object.assign(new Error(frame.error.message, { cause: frame.error.reason }), { name: frame.error.kind });
  return /** @type {Result} */ (frame.done);
}

export class Core {
  #exports;
  #board;
  #tasks = 0;

  /**
   * @param {WebAssembly.Instance} instance
   * @param {Board} board The server that relays requests to the node.
   */
  constructor(instance, board) {
    this.#exports = /** @type {Exports} */ (instance.exports);
    this.#board = board;
  }

  /**
   * Runs an operation that has no effects, and returns its result.
   *
   * @template Result
   * @param {string} operation
   * @param {object} args
   * @returns {Result}
   */
  compute(operation, args) {
    return resultOf(this.#start(this.#tasks++, operation, args));
  }

  /**
   * Runs an operation to its end, and returns its result. Any number of operations can be under way at once.
   *
   * @template Result
   * @param {string} operation
   * @param {object} args
   * @param {(messages: string[]) => Promise<KeySignature[]>} [sign] Signs messages in hexadecimal.
   * @returns {Promise<Result>}
   */
  async run(operation, args, sign) {
    const task = this.#tasks++;
    let frame = this.#start(task, operation, args);
    while (!("done" in frame || frame.error)) {
      if (frame.http) {
        const { body, ...result } = await this.#relay(frame.http, frame.body);
        frame = this.#exchange({ task, result }, body);
      } else if (frame.sign && sign) {
        const signatures = await sign(frame.sign.messages).catch((error) => {
          // A frame without a result cancels the task.
          this.#exchange({ task });
          throw error;
        });
        frame = this.#exchange({ task, result: { signatures } });
      } else {
        await new Promise((resolve) => setTimeout(resolve, frame.sleep_ms));
        frame = this.#exchange({ task, result: {} });
      }
    }
    return resultOf(frame);
  }

  /**
   * @param {number} task
   * @param {string} operation
   * @param {object} args
   */
  #start(task, operation, args) {
    return this.#exchange({ task, operation, arguments: args, random: toHex(randomBytes()) });
  }

  /**
   * @param {NonNullable<Frame["http"]>} request
   * @param {Uint8Array<ArrayBuffer>} body
   * @returns {Promise<{ status?: number, failure?: string, body?: Uint8Array }>}
   */
  async #relay({ path, content_type, timeout_ms }, body) {
    try {
      return await this.#board.send(`node${path}`, { body, contentType: content_type, timeoutMs: timeout_ms });
    } catch (error) {
      return { failure: messageOf(error) };
    }
  }

  /**
   * Passes one frame to the core, and returns the core's next frame.
   *
   * @param {object} fields
   * @param {Uint8Array} body
   * @returns {Frame}
   */
  #exchange(fields, body = new Uint8Array()) {
    const { memory, reserve, exchange } = this.#exports;
    const clocks = { elapsed_ms: Math.floor(performance.now()), unix_ms: Date.now() };
    const header = new TextEncoder().encode(`${JSON.stringify({ ...clocks, ...fields })}\n`);
    const length = header.length + body.length;
    const input = reserve(4 + length) >>> 0;
    new DataView(memory.buffer).setUint32(input, length, true);
    new Uint8Array(memory.buffer).set(header, input + 4);
    new Uint8Array(memory.buffer).set(body, input + 4 + header.length);
    exchange();
    // The call can grow the memory, which replaces its buffer.
    const place = new DataView(memory.buffer, input);
    const output = new Uint8Array(memory.buffer, place.getUint32(0, true), place.getUint32(4, true));
    const end = output.includes(NEWLINE) ? output.indexOf(NEWLINE) : output.length;
    return { ...JSON.parse(new TextDecoder().decode(output.subarray(0, end))), body: output.slice(end + 1) };
  }
}
