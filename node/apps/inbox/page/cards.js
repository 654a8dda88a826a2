// Displays the review of a request. Amounts, addresses, memos and warnings are the core's text, unchanged.

import { button, counted, element, localTime } from "./dom.js";
import { isOpen } from "./queue.js";

/** @import { Child } from "./dom.js" */
/** @import { Review } from "./queue.js" */

/**
 * @typedef {object} Viewer
 * @property {string} key The approver's key, or an empty text.
 * @property {(name: string) => string} visible Returns an address or a key's name with its checksum.
 */

/** @typedef {"approve" | "decline" | "submit"} Action */
/** @typedef {{ text: string, style: string }} Result What became of an action, and its colour. */

const ROWS_PER_PAGE = 25;

/**
 * The label and the colour of each state of a request or a payment.
 *
 * @type {Record<string, [string, string] | undefined>}
 */
const STATES = {
  waiting: ["Waiting", "warn"],
  approved: ["Ready to submit", "ok"],
  paid: ["Paid", "ok"],
  done: ["Done", "ok"],
  partly_paid: ["Partly paid", "bad"],
  unpaid: ["Not paid", "bad"],
  cancelled: ["Cancelled", "faint"],
  withdrawn: ["Withdrawn", "faint"],
  expired: ["Expired", "faint"],
  failed: ["Failed", "bad"],
  conflict: ["In conflict", "bad"],
};

/** @param {string} state */
export function stateLabel(state) {
  return STATES[state]?.[0] ?? state;
}

/**
 * Returns the state to display. A cancellation that has taken effect must not look as if it were itself cancelled.
 *
 * @param {Review} review
 */
export function stateOf({ state, is_cancellation, is_overdue }) {
  if (is_overdue) return "expired";
  return is_cancellation && state === "cancelled" ? "done" : state;
}

/** @param {string} state */
function stateTag(state) {
  return element("span", { class: `tag ${STATES[state]?.[1] ?? ""}` }, stateLabel(state));
}

/** @param {string} text */
function hash(text) {
  return element("span", { class: "hash" }, text);
}

/** @param {string} text An address that matters less than the recipient's. */
function faintHash(text) {
  return element("span", { class: "hash note" }, text);
}

/**
 * Spaces the digits of an amount in groups of three, without adding a character that could be misread.
 *
 * @param {string} text An amount with its symbol, or the title of a request.
 */
export function grouped(text) {
  const [, start = "", digits = "", rest = text] = /^(\d+ payments, )?(\d+)(.*)$/s.exec(text) ?? [];
  const [first, ...others] = digits.split(/(?=(?:\d{3})+$)/);
  return element("span", {}, start, first, ...others.map((group) => element("span", { class: "group" }, group)), rest);
}

/**
 * Returns the first half of an id, which `quorate inbox` shows and accepts.
 *
 * @param {string} id
 */
export function shortId(id) {
  return String(id).slice(0, 32);
}

/** @param {Review} review */
export function titleOf({ is_cancellation, payments, totals }) {
  if (is_cancellation) return `Cancellation of ${counted(payments.length, "payment")}`;
  if (payments.length === 1) return payments[0].amount;
  return `${payments.length} payments, ${totals.length === 1 ? totals[0].amount : counted(totals.length, "asset")}`;
}

/**
 * @param {string} name
 * @param {Child[]} value
 */
function fact(name, ...value) {
  return element("div", {}, element("dt", {}, name), element("dd", {}, ...value));
}

/**
 * Returns the totals that the title does not already show, and the issuer of each asset.
 *
 * @param {Review["totals"]} totals
 */
function assetFacts(totals) {
  return totals.flatMap(({ amount, issuer }) => [
    totals.length > 1 && fact("Total", element("strong", {}, grouped(amount))),
    issuer && fact("Issuer", faintHash(issuer)),
  ]);
}

/**
 * Counts the payments in each state, unless they all have the same.
 *
 * @param {Review["payments"]} payments
 */
function outcomeFact(payments) {
  const states = [...new Set(payments.map(({ state }) => state))];
  const counts = states.map((state) => `${stateLabel(state)}: ${payments.filter((payment) => payment.state === state).length}`);
  return states.length > 1 && fact("Outcome", counts.join(", "));
}

/**
 * Returns the facts of a request, and the rows of a payment file.
 *
 * @param {Review} review
 * @param {Viewer} viewer
 */
export function description(review, { key, visible }) {
  const only = review.payments.length === 1 ? review.payments[0] : undefined;
  const isPayersKey = [...review.signed, ...review.missing].includes(review.author);
  const relation = review.author === key ? "You" : isPayersKey ? "An approver" : "Not an approver";
  const facts = element(
    "dl",
    { class: "terms" },
    outcomeFact(review.payments),
    only?.to && fact("To", hash(only.to)),
    only && fact("Reference", only.reference),
    only?.memo && fact("Memo", only.memo),
    review.is_cancellation && fact("Effect", `${only ? "This reference" : "These references"} can never be paid.`),
    fact("Expires", localTime(review.expires_ms)),
    fact("From", faintHash(visible(review.payer))),
    ...assetFacts(review.totals),
    fact("Author", faintHash(visible(review.author)), element("span", { class: "line note" }, relation)),
    fact("Request", faintHash(shortId(review.id))),
  );
  return element("div", { class: "description" }, facts, !only && paymentRows(review));
}

/**
 * Returns the payments of a file as a table with pages and a search field.
 *
 * @param {Review} review
 */
function paymentRows({ payments, is_cancellation }) {
  const columns = is_cancellation ? ["No.", "Reference", "State"] : ["No.", "Reference", "To", "Amount", "Memo", "State"];
  /** @param {string} column */
  const style = (column) => (column === "Amount" ? "number" : "");
  const body = element("tbody", {});
  const position = element("span", { role: "status" });
  const search = element("input", { type: "search", "aria-label": "Search the payments", placeholder: "Search the payments" });
  let page = 0;

  /** @param {number} wanted */
  function turnTo(wanted) {
    const text = search.value.trim().toLowerCase();
    const found = [...payments.entries()].filter(([, { reference, to, amount, memo, state }]) =>
      [reference, to, amount, memo, stateLabel(state)].some((cell) => cell.toLowerCase().includes(text)),
    );
    const pages = Math.max(1, Math.ceil(found.length / ROWS_PER_PAGE));
    page = Math.max(0, Math.min(wanted, pages - 1));
    position.textContent = `Page ${page + 1} of ${pages}${text ? `, ${found.length} found` : ""}`;
    const rows = found.slice(page * ROWS_PER_PAGE, (page + 1) * ROWS_PER_PAGE).map(([index, { reference, to, amount, memo, state }]) => {
      /** @type {Record<string, Child>} */
      const cells = { "No.": `${index + 1}`, Reference: reference, To: hash(to), Amount: grouped(amount), Memo: memo };
      cells.State = stateTag(state);
      return element("tr", {}, ...columns.map((name) => element("td", { "data-column": name, class: style(name) }, cells[name])));
    });
    body.replaceChildren(...rows);
  }

  search.addEventListener("input", () => turnTo(0));
  turnTo(0);
  const previous = button("Previous", () => turnTo(page - 1));
  const next = button("Next", () => turnTo(page + 1));
  const pager = element("div", { class: "pages" }, search, previous, position, next);
  const head = element("thead", {}, element("tr", {}, ...columns.map((name) => element("th", { scope: "col", class: style(name) }, name))));
  const label = element("summary", {}, `Show ${counted(payments.length, "payment")}`);
  return element("details", { class: "rows" }, label, payments.length > ROWS_PER_PAGE && pager, element("table", {}, head, body));
}

/** @param {Review} review */
export function warnings(review) {
  return review.warnings.map((warning) => element("p", { class: "badge warn" }, warning));
}

/**
 * Lists the keys that have approved or declined, and folds the payer's other keys away.
 *
 * @param {Review} review
 * @param {Viewer} viewer
 */
function approvers({ signed, declined, missing }, viewer) {
  /**
   * @param {string} key
   * @param {string} label
   * @param {string} style
   * @param {string} [reason]
   */
  function item(key, label, style, reason) {
    const answer = element("strong", { class: style }, label, key === viewer.key && " (you)");
    return element("li", {}, answer, reason && element("q", {}, reason), hash(viewer.visible(key)));
  }

  const answers = signed.map((key) => item(key, "Approved", "ok"));
  answers.push(...declined.map(({ key, reason }) => item(key, "Declined", "bad", reason)));
  const silent = missing.filter((key) => !declined.some((decline) => decline.key === key));
  const folded = element(
    "details",
    {},
    element("summary", {}, `No answer from ${counted(silent.length, "approver")}`),
    element("ul", {}, ...silent.map((key) => item(key, "No answer", "faint"))),
  );
  return element("div", { class: "approvers" }, answers.length > 0 && element("ul", {}, ...answers), silent.length > 0 && folded);
}

/**
 * @param {Review} review
 * @param {Viewer} viewer
 * @param {(action: Action) => void} act
 */
function actions(review, { key }, act) {
  if (review.state === "approved") return [button("Submit", () => act("submit"), "primary")];
  if (!review.missing.includes(key)) return [];
  if (review.declined.some((decline) => decline.key === key)) return [button("Approve after all", () => act("approve"))];
  return [button("Approve", () => act("approve"), "primary"), button("Decline", () => act("decline"))];
}

/**
 * @param {Review} review
 * @param {Viewer} viewer
 * @param {Result | undefined} result
 * @param {(action: Action) => void} act
 */
export function card(review, viewer, result, act) {
  const titleId = `title-${review.id}`;
  const count = `${review.weight} of ${review.threshold} ${review.weight > review.signed.length ? "by weight" : "approvals"}`;
  const state = stateOf(review);
  const status = state === "waiting" ? element("span", { class: "tag warn" }, count) : stateTag(state);
  const buttons = isOpen(review) ? actions(review, viewer, act) : [];
  for (const one of buttons) one.setAttribute("aria-describedby", titleId);
  return element(
    "article",
    { class: "card request", "data-id": review.id, "aria-labelledby": titleId },
    element("div", { class: "title" }, element("h2", { id: titleId }, grouped(titleOf(review))), status),
    result && element("output", { class: `badge ${result.style}`, tabindex: "-1" }, result.text),
    ...warnings(review),
    description(review, viewer),
    element("div", { class: "answers" }, approvers(review, viewer), buttons.length > 0 && element("div", { class: "buttons" }, ...buttons)),
  );
}
