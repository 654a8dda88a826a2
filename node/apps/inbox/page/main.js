// Starts the inbox page, and connects its parts to the elements of `index.html`.

import { Board, WrongToken } from "./board.js";
import { card, shortId } from "./cards.js";
import { Core, messageOf, toHex } from "./core.js";
import { ActionDialog } from "./dialog.js";
import { counted, element, localTime, part, sentence } from "./dom.js";
import { Queue, listOf, withRivals } from "./queue.js";
import { connectWallet, createPasskey, findPasskey, sign } from "./signers.js";

/** @import { Result } from "./cards.js" */
/** @import { Shown } from "./queue.js" */
/** @import { Identity } from "./signers.js" */

const POLL_MS = 10_000;
/** The time after which the page says that a check in the background has not ended. */
const SLOW_MS = 5_000;
/** The number of finished requests that each click on "Show older requests" adds. */
const OLDER_STEP = 20;
const EMPTY_LISTS = { awaiting: "Nothing awaits you.", others: "Nothing is waiting for others.", finished: "Nothing is finished." };
/** The names under which the browser keeps the token and the key. Each inbox on a web server has its own. */
const STORED = { token: `quorate-inbox-token:${location.pathname}`, identity: `quorate-inbox-key:${location.pathname}` };

const board = new Board();
/** @type {Core} */
let core;
/** @type {Queue} */
let queue;
/** @type {Identity | null} */
let identity = null;
/** @type {keyof EMPTY_LISTS} */
let list = "awaiting";
/**
 * The displayed cards by id. A card stays in place until its content changes, so that it keeps its focus and its page.
 *
 * @type {Map<string, { content: string, node: HTMLElement }>}
 */
let cards = new Map();
/**
 * The result of the last action on each request, and the situation that it describes.
 *
 * @type {Map<string, Result & { situation: string }>}
 */
const results = new Map();
/**
 * The requests that the approver has acted on. They stay in the displayed list, whatever their state.
 *
 * @type {Set<string>}
 */
const kept = new Set();
let refreshes = Promise.resolve();
let pendingRefreshes = 0;
/** Whether the token is yet to be stored. A wrong one must not reach the other tabs. */
let isTokenNew = false;

/** @param {string} address */
function visible(address) {
  return String(core.compute("address", { address }).visible);
}

/**
 * @param {string} text
 * @param {string} style
 */
function report(text, style) {
  Object.assign(part("notice"), { textContent: text, className: `badge ${style}` }).focus();
}

/** @param {Shown["review"]} review */
function situationOf({ state, warnings }) {
  return JSON.stringify([state, warnings]);
}

/**
 * Displays the result of an action on its request's card.
 *
 * @param {string} id
 * @param {Result} result
 */
function showResult(id, result) {
  const review = withRivals(queue.shown()).find((shown) => shown.review.id === id)?.review;
  if (!review) return report(`Request ${shortId(id)}: ${result.text}`, result.style);
  results.set(id, { ...result, situation: situationOf(review) });
  kept.add(id);
  showQueue();
  if (!document.querySelector("dialog[open]")) cards.get(id)?.node.querySelector("output")?.focus();
}

function clearResults() {
  results.clear();
  kept.clear();
}

/** @param {Shown} shown */
function cardOf(shown) {
  const signer = identity;
  const viewer = { key: signer?.key ?? "", visible };
  const last = results.get(shown.review.id);
  const result = last?.situation === situationOf(shown.review) ? last : undefined;
  const content = JSON.stringify({ ...shown.review, height: 0, timestamp_ms: 0, viewer, result });
  const known = cards.get(shown.review.id);
  if (known?.content === content) return known;
  /** @param {string} message */
  const signOne = (message) => sign(core, /** @type {Identity} */ (signer), message);
  const context = { queue, viewer, sign: signOne, report: showResult, recheck: () => refresh(true) };
  const node = card(shown.review, viewer, result, (action) => {
    part("notice").textContent = "";
    results.delete(shown.review.id);
    kept.add(shown.review.id);
    new ActionDialog(action, shown, context).open();
  });
  return { content, node };
}

/** @param {Shown[]} requests */
function showCards(requests) {
  cards = new Map(requests.map((shown) => [shown.review.id, cardOf(shown)]));
  const nodes = new Set(Array.from(cards.values(), ({ node }) => /** @type {Element} */ (node)));
  const holder = part("cards");
  const focused = holder.querySelector("article:has(output:focus)")?.getAttribute("data-id");
  for (const node of [...holder.children]) if (!nodes.has(node)) node.remove();
  [...nodes].forEach((node, position) => {
    if (holder.children[position] !== node) holder.insertBefore(node, holder.children[position] ?? null);
  });
  if (focused) cards.get(focused)?.node.querySelector("output")?.focus({ preventScroll: true });
}

function showQueue() {
  const all = withRivals(queue.shown());
  /** @param {string} name */
  const requestsIn = (name) => all.filter(({ review }) => listOf(review, identity?.key ?? "") === name);
  for (const name of Object.keys(EMPTY_LISTS)) part(`tab-${name}`).ariaCurrent = name === list ? "page" : null;
  const isKnown = part("verified").textContent && !part("failure").textContent;
  for (const name of ["awaiting", "others"]) part(`count-${name}`).textContent = isKnown ? `${requestsIn(name).length}` : "?";
  const requests = all.filter(({ review }) => kept.has(review.id) || listOf(review, identity?.key ?? "") === list);
  if (list !== "finished") requests.sort((a, b) => a.review.expires_ms - b.review.expires_ms || a.review.id.localeCompare(b.review.id));
  showCards(requests);
  const empty = list === "awaiting" && !identity ? "Choose your key to see what awaits you." : EMPTY_LISTS[list];
  part("empty").textContent = requests.length === 0 && isKnown ? empty : "";
  part("older").hidden = list !== "finished" || !queue.hasOlder;

  const problems = queue.problems();
  part("problems").hidden = problems.length === 0;
  part("problem-count").textContent = `${counted(problems.length, "request")} could not be verified`;
  const items = problems.map(({ id, problem }) => element("li", {}, element("code", {}, shortId(id)), ": ", sentence(problem)));
  part("problem-list").replaceChildren(...items);
}

/**
 * Explains a failed refresh to an approver, who can choose neither another node nor an older state.
 *
 * @param {unknown} error
 */
function outageOf(error) {
  if (!(error instanceof Error)) return messageOf(error);
  if (error.cause === "stale") return "the chain has halted, or the inbox server's node is behind. The page keeps trying";
  return error.name === "unavailable" ? "the inbox server's node does not respond. The page keeps trying" : error.message;
}

/** @param {string} cause */
function showFailure(cause) {
  const text = sentence(`The list may be incomplete or out of date: ${cause}`);
  // A screen reader announces every assignment.
  if (part("failure").textContent !== text) part("failure").textContent = text;
  showQueue();
}

/** @param {boolean} isForced */
async function load(isForced) {
  const slow = setTimeout(() => isForced || showFailure("the latest check has not ended yet"), SLOW_MS);
  try {
    if (isTokenNew) {
      const { token } = board;
      await board.list(false);
      localStorage.setItem(STORED.token, token);
      isTokenNew = board.token !== token;
    }
    const block = await queue.refresh(isForced);
    part("verified").textContent = `Verified in this browser, at block ${block.height} (${localTime(block.timestamp_ms)}).`;
    part("failure").textContent = "";
  } catch (error) {
    if (error instanceof WrongToken) return askForToken();
    showFailure(outageOf(error));
  } finally {
    clearTimeout(slow);
  }
  showQueue();
}

/** @param {boolean} isForced Whether a person asked for the refresh. */
function refresh(isForced) {
  pendingRefreshes++;
  if (isForced) part("inbox").ariaBusy = "true";
  refreshes = refreshes.then(() => load(isForced)).finally(() => {
    if (--pendingRefreshes === 0) part("inbox").ariaBusy = null;
  });
}

function poll() {
  if (pendingRefreshes === 0 && !document.hidden && !part("inbox").hidden && !document.querySelector("dialog")) refresh(false);
}

function askForToken() {
  part("token-error").textContent = board.token ? "The inbox server has rejected this token." : "";
  if (localStorage.getItem(STORED.token) === board.token) localStorage.removeItem(STORED.token);
  board.token = "";
  isTokenNew = false;
  document.querySelector("dialog")?.close();
  part("inbox").hidden = true;
  part("token-form").hidden = false;
  part("token").focus();
}

/** @param {string} token */
function useToken(token) {
  board.token = token;
  isTokenNew = token !== localStorage.getItem(STORED.token);
  part("token-form").hidden = true;
  part("inbox").hidden = false;
  refresh(true);
}

/** @param {Identity | null} chosen */
function useIdentity(chosen) {
  identity = chosen;
  clearResults();
  if (chosen) localStorage.setItem(STORED.identity, JSON.stringify(chosen));
  else localStorage.removeItem(STORED.identity);
  part("choose-key").hidden = chosen !== null;
  part("your-key").hidden = chosen === null;
  part("key-kind").textContent = `Your ${chosen?.kind ?? "key"}`;
  part("key-name").textContent = chosen && visible(chosen.key);
  showQueue();
}

/** @param {() => Promise<Identity>} ask */
async function chooseKey(ask) {
  try {
    useIdentity(await ask());
    part("notice").textContent = "";
    part("your-key").toggleAttribute("open", queue.shown().every(({ review }) => listOf(review, identity?.key ?? "") !== "awaiting"));
    part("key-kind").focus();
  } catch (error) {
    report(sentence(messageOf(error)), "bad");
  }
}

/** Takes a token or the name of a list from the URL's fragment, which the browser never sends to a server. */
function followFragment() {
  const fragment = location.hash.slice(1);
  if (fragment.startsWith("token=")) {
    history.replaceState(null, "", location.pathname);
    useToken(new URLSearchParams(fragment.replaceAll("+", "%2B")).get("token") ?? "");
  }
  clearResults();
  list = fragment === "others" || fragment === "finished" ? fragment : "awaiting";
  if (list === "finished" && queue.olderWanted === 0) {
    queue.olderWanted = OLDER_STEP;
    if (board.token) refresh(true);
  }
  showQueue();
}

/** Starts again if another tab has signed in or out, or has chosen another key. */
function followOtherTabs() {
  const isSameToken = isTokenNew || (localStorage.getItem(STORED.token) ?? "") === board.token;
  const isSameKey = (localStorage.getItem(STORED.identity) ?? "null") === JSON.stringify(identity);
  if (!isSameToken || !isSameKey) location.reload();
}

/**
 * @param {string} id A form or a button.
 * @param {() => unknown} action
 */
function on(id, action) {
  part(id).addEventListener(part(id) instanceof HTMLFormElement ? "submit" : "click", (event) => {
    event.preventDefault();
    action();
  });
}

/** @param {string} id */
function entered(id) {
  return /** @type {HTMLInputElement} */ (part(id)).value.trim();
}

function connectControls() {
  on("token-form", () => useToken(entered("token")));
  on("create-passkey", () => chooseKey(() => createPasskey(core, entered("passkey-label"))));
  on("find-passkey", () => chooseKey(() => findPasskey(core)));
  on("connect-wallet", () => chooseKey(() => connectWallet(core)));
  on("copy-key", async () => {
    getSelection()?.selectAllChildren(part("key-name"));
    await navigator.clipboard?.writeText(part("key-name").textContent ?? "");
  });
  on("change-key", () => {
    useIdentity(null);
    part("find-passkey").focus();
  });
  on("sign-out", () => {
    for (const name of Object.values(STORED)) localStorage.removeItem(name);
    location.reload();
  });
  on("refresh", () => {
    clearResults();
    if (!part("inbox").ariaBusy) refresh(true);
  });
  on("older", () => {
    queue.olderWanted += OLDER_STEP;
    refresh(true);
  });
  addEventListener("hashchange", followFragment);
  addEventListener("storage", followOtherTabs);
  addEventListener("pageshow", ({ persisted }) => persisted && followOtherTabs());
  document.addEventListener("visibilitychange", poll);
  setInterval(poll, POLL_MS);
}

/** @param {string} path */
async function download(path) {
  const response = await fetch(path);
  if (!response.ok) throw new Error(`the server returned status ${response.status} for ${path}`);
  return response;
}

async function start() {
  const { instance } = await WebAssembly.instantiateStreaming(download("core.wasm"));
  const genesis = toHex(await (await download("genesis.json")).arrayBuffer());
  const { checkpoint, explorer } = await (await download("settings.json")).json();
  core = new Core(instance, board);
  core.compute("connect", { urls: [new URL("node", location.href).href], genesis, trusted_checkpoint: checkpoint });
  queue = new Queue(core, board, showQueue);
  part("chain").textContent = await core.run("chain_id", {});
  if (/^https?:\/\//.test(explorer)) {
    Object.assign(part("proposals"), { href: `${explorer.replace(/\/+$/, "")}/proposals`, hidden: false });
  }
  connectControls();
  useIdentity(JSON.parse(localStorage.getItem(STORED.identity) ?? "null"));
  part("notice").textContent = "";
  followFragment();
  if (board.token) return;
  const token = localStorage.getItem(STORED.token);
  if (token) useToken(token);
  else askForToken();
}

start().catch((error) => report(sentence(`The inbox cannot start: ${messageOf(error)}`), "bad"));
