// Calls the inbox server, which holds the board and relays requests to the node. Nothing that it returns here is trusted.

/** @typedef {{ id: string, version: string }} Listed */

/** The time limit of a call to the board. It is longer than the server's own. */
const BOARD_TIMEOUT_MS = 100_000;

/** The server has rejected the token. */
export class WrongToken extends Error {
  constructor() {
    super("the inbox server has rejected the token. Reload the page, and enter the current token");
  }
}

/** @param {string} text The body of an error response. */
function causeIn(text) {
  try {
    return String(JSON.parse(text).error.message);
  } catch {
    return text.slice(0, 200);
  }
}

export class Board {
  token = "";

  /**
   * Sends a request with the token. One with a body is a POST.
   *
   * @param {string} path A URL relative to the page.
   * @param {{ body?: BodyInit, contentType?: string, timeoutMs?: number }} options
   */
  async send(path, { body, contentType = "application/json", timeoutMs = BOARD_TIMEOUT_MS }) {
    const headers = { authorization: `Bearer ${this.token}`, "content-type": contentType };
    const signal = AbortSignal.timeout(timeoutMs);
    try {
      const response = await fetch(path, { method: body ? "POST" : "GET", headers, body, redirect: "error", signal });
      return { status: response.status, body: new Uint8Array(await response.arrayBuffer()) };
    } catch (cause) {
      throw new Error("cannot reach the inbox server. Check your connection", { cause });
    }
  }

  /**
   * Lists the requests, starting with the one that changed last.
   *
   * @param {boolean} finished Whether to list those that the server has moved aside.
   * @returns {Promise<Listed[]>}
   */
  async list(finished) {
    return JSON.parse(await this.#text(`board?finished=${finished}`)).requests;
  }

  /** @param {string} id */
  get(id) {
    return this.#text(`board/${encodeURIComponent(id)}`);
  }

  /** @param {string} file The text of a request's file. */
  async post(file) {
    await this.#text("board", file);
  }

  /**
   * @param {string} path
   * @param {string} [body]
   */
  async #text(path, body) {
    // A header cannot hold other characters.
    if (!/^[\x21-\x7e]+$/.test(this.token)) throw new WrongToken();
    const response = await this.send(path, { body });
    const text = new TextDecoder().decode(response.body);
    if (response.status === 401) throw new WrongToken();
    if (response.status !== 200) throw new Error(`the inbox server returned status ${response.status}: ${causeIn(text)}`);
    return text;
  }
}
