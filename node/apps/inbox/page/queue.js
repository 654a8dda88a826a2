// Keeps the board's requests with their verified reviews, and approves, declines and submits them.
//
// A `Shown` joins a request's bytes with the review that the core made of them, and never changes. The page displays the
// review, and signs those bytes. It never fetches a request again in order to sign it.

import { messageOf, toHex } from "./core.js";

/** @import { Board, Listed } from "./board.js" */
/** @import { Core } from "./core.js" */
/** @import { KeySignature } from "./signers.js" */

/**
 * @typedef {object} Review The fields of the Rust SDK's `RequestReview` that the page uses.
 * @property {string} id
 * @property {string} state
 * @property {number} height
 * @property {boolean} is_cancellation
 * @property {boolean} is_overdue
 * @property {string} payer
 * @property {string} author
 * @property {number} expires_ms
 * @property {{ amount: string, issuer: string | null }[]} totals
 * @property {{ reference: string, to: string, amount: string, memo: string, state: string }[]} payments
 * @property {number} weight
 * @property {number} threshold
 * @property {string[]} signed
 * @property {string[]} missing
 * @property {{ key: string, reason: string }[]} declined
 * @property {number} signatures_per_approval
 * @property {string[]} warnings
 */

/** @typedef {Readonly<{ file: string, review: Review }>} Shown */
/** @typedef {{ version: string, shown?: Shown, problem?: string }} Entry */

/** The number of requests that are loaded at once. */
const LOADERS = 4;
/** After comparing all requests with the chain, the page pauses for this multiple of the time that it took. */
const REST_FACTOR = 4;
/** The longest pause for each request, so that one stall of the node does not suspend the comparison for long. */
const REST_MS_EACH = 250;

/** @param {Review} review */
export function isOpen({ state, is_overdue }) {
  return (state === "waiting" || state === "approved") && !is_overdue;
}

/**
 * Returns the list in which a request belongs.
 *
 * @param {Review} review
 * @param {string} key The approver's key, or an empty text.
 */
export function listOf(review, key) {
  if (!isOpen(review)) return "finished";
  if (review.declined.some((decline) => decline.key === key)) return "others";
  const isYours = review.missing.includes(key) || (review.state === "approved" && review.signed.includes(key));
  return isYours ? "awaiting" : "others";
}

/**
 * Adds a warning to each open request that shares a reference with another. People mean the same payment by `inv-1` and `INV-1`.
 *
 * @param {Shown[]} requests
 * @returns {Shown[]}
 */
export function withRivals(requests) {
  /** @type {(review: Review, reference: string) => string} */
  const nameOf = ({ payer }, reference) => `${payer} ${reference.toLowerCase()}`;
  /** @type {Map<string, number>} */
  const uses = new Map();
  for (const { review } of requests.filter(({ review }) => isOpen(review))) {
    for (const name of new Set(review.payments.map(({ reference }) => nameOf(review, reference)))) {
      uses.set(name, (uses.get(name) ?? 0) + 1);
    }
  }
  return requests.map(({ file, review }) => {
    const shared = isOpen(review) && review.payments.find(({ reference }) => (uses.get(nameOf(review, reference)) ?? 0) > 1);
    const warnings = shared ? [`Another open request also has the reference "${shared.reference}". Compare the two.`] : [];
    return { file, review: { ...review, warnings: [...review.warnings, ...warnings] } };
  });
}

/**
 * Checks whether a request must be loaded at the next refresh, because it is new, has changed or has expired.
 *
 * @param {Entry | undefined} entry
 * @param {string} version The version that the board lists.
 */
function hasChanged(entry, version) {
  if (entry?.version !== version) return true;
  const review = entry.shown?.review;
  return !!review && !entry.problem && isOpen(review) && review.expires_ms <= Date.now();
}

/**
 * Checks whether a request's last check has failed, or was made before a block that may have changed its state.
 *
 * @param {Entry | undefined} entry
 * @param {number} height
 */
function isBehind(entry, height) {
  const review = entry?.shown?.review;
  return !review || !!entry.problem || (isOpen(review) && review.height < height);
}

export class Queue {
  /** @type {Map<string, Entry>} */
  #entries = new Map();
  /** @type {string[]} */
  #order = [];
  /** The time before which only changed requests are loaded. */
  #restUntilMs = 0;
  #core;
  #board;
  #changed;
  /** The number of requests to load among those that the server has moved aside. */
  olderWanted = 0;
  hasOlder = false;

  /**
   * @param {Core} core
   * @param {Board} board
   * @param {() => void} changed Is called after each change of an entry.
   */
  constructor(core, board, changed) {
    this.#core = core;
    this.#board = board;
    this.#changed = changed;
  }

  /** Returns the verified requests, starting with the one that changed last. */
  shown() {
    return this.#order.flatMap((id) => this.#entries.get(id)?.shown ?? []);
  }

  /** Returns the requests whose last check failed, with the cause. */
  problems() {
    return [...this.#entries].flatMap(([id, { problem }]) => (problem ? [{ id, problem }] : []));
  }

  /**
   * Loads new and changed requests, and returns the latest verified block.
   *
   * @param {boolean} isForced Whether to compare all open requests with the chain again.
   * @returns {Promise<{ height: number, timestamp_ms: number }>}
   */
  async refresh(isForced) {
    const current = await this.#board.list(false);
    const older = await this.#board.list(true);
    // If the node is down, this fails once instead of once for each request.
    const block = await this.#core.run("call", { method: "consensus_params", params: {} });
    const listed = [...current, ...older.filter(({ id }, position) => position < this.olderWanted || this.#entries.has(id))];
    this.hasOlder = listed.length < current.length + older.length;
    const ids = new Set(listed.map(({ id }) => id));
    this.#order = [...ids];
    for (const id of this.#entries.keys()) if (!ids.has(id)) this.#entries.delete(id);
    // A payment, a withdrawal or a cancellation changes the chain, but not the request's file.
    const startedMs = Date.now();
    const isRested = isForced || startedMs >= this.#restUntilMs;
    const due = listed.filter(({ id, version }) => {
      const entry = this.#entries.get(id);
      if (isForced && entry?.shown && isOpen(entry.shown.review)) return true;
      return hasChanged(entry, version) || (isRested && isBehind(entry, block.height));
    });
    const loader = async () => {
      for (let next = due.shift(); next; next = due.shift()) await this.#load(next);
    };
    await Promise.all(Array.from({ length: LOADERS }, loader));
    if (isRested) this.#restUntilMs = Date.now() + Math.min(REST_FACTOR * (Date.now() - startedMs), REST_MS_EACH * listed.length);
    return block;
  }

  /**
   * Signs an approval of the shown request or, with a reason, a decline. Returns the file with the signatures.
   *
   * @param {Shown} shown
   * @param {string} signer
   * @param {(messages: string[]) => Promise<KeySignature[]>} sign
   * @param {string} [reason]
   * @returns {Promise<string>}
   */
  async sign({ file }, signer, sign, reason) {
    const operation = reason === undefined ? "request_approve" : "request_decline";
    if (reason === undefined) await this.#core.run("request_check_spellings", { request: toHex(file) });
    return (await this.#core.run(operation, { request: toHex(file), signer, reason }, sign)).text;
  }

  /**
   * Posts a signed file, and returns the request with the signatures that others have posted meanwhile.
   *
   * @param {string} id
   * @param {string} file
   */
  async post(id, file) {
    await this.#board.post(file);
    const merged = await this.#fetch(id).catch(() => file);
    return this.#keep(await this.#review(this.#merged(file, merged)));
  }

  /** @param {Shown} shown */
  async submit({ file }) {
    await this.#core.run("request_check_spellings", { request: toHex(file) });
    try {
      return this.#keep({ file, review: await this.#core.run("request_submit", { request: toHex(file) }) });
    } catch (error) {
      // The review shows which payments were made.
      if (error instanceof Error && error.cause === "not_carried_out") return this.#keep(await this.#review(file));
      throw error;
    }
  }

  /** @param {Listed} listed */
  async #load({ id, version }) {
    const before = this.#entries.get(id);
    /** @type {Entry} */
    const entry = { version, shown: before?.shown };
    try {
      entry.shown = await this.#review(await this.#fetch(id));
    } catch (error) {
      entry.problem = messageOf(error);
    }
    // The approver's own action has a newer result.
    if (this.#entries.get(id) !== before) return;
    this.#entries.set(id, entry);
    this.#changed();
  }

  /** @param {string} id */
  async #fetch(id) {
    const file = await this.#board.get(id);
    if (this.#core.compute("read_payment_request", { request: toHex(file) }).id !== id) {
      throw new Error("the board returned a different request under this id. Tell the person who runs the inbox server");
    }
    return file;
  }

  /**
   * @param {string} file
   * @param {string} other
   * @returns {string}
   */
  #merged(file, other) {
    return this.#core.compute("merge_payment_requests", { request: toHex(file), other: toHex(other) }).text;
  }

  /**
   * @param {string} file
   * @returns {Promise<Shown>}
   */
  async #review(file) {
    return { file, review: await this.#core.run("request_review", { request: toHex(file) }) };
  }

  /** @param {Shown} shown */
  #keep(shown) {
    this.#entries.set(shown.review.id, { version: "", shown });
    this.#changed();
    return shown;
  }
}
