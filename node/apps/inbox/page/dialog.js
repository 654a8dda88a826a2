// The dialog in which the approver confirms an action. It shows one request, which no refresh of the list can replace.

import { description, grouped, stateLabel, stateOf, titleOf, warnings } from "./cards.js";
import { messageOf } from "./core.js";
import { button, counted, element, sentence } from "./dom.js";
import { isOpen } from "./queue.js";

/** @import { Action, Result, Viewer } from "./cards.js" */
/** @import { Queue, Review, Shown } from "./queue.js" */
/** @import { KeySignature } from "./signers.js" */

/**
 * @typedef {object} Context
 * @property {Queue} queue
 * @property {Viewer} viewer
 * @property {(message: string) => Promise<KeySignature>} sign Asks the passkey or the wallet for one signature.
 * @property {(id: string, result: Result) => void} report Displays the outcome on the request's card.
 * @property {() => void} recheck Compares the list with the chain again.
 */

const LABELS = { approve: "Approve", decline: "Decline", submit: "Submit" };

/**
 * @param {Action} action
 * @param {Review} review
 */
function explanation(action, { signatures_per_approval: count }) {
  if (action === "decline") return "The other approvers see your reason. They can still approve the request without you.";
  if (action === "submit") return "The request has enough approvals. Submitting it needs no signature, and cannot be undone.";
  const prompts = count === 1 ? "" : ` Your passkey or wallet will ask for ${counted(count, "signature")}.`;
  return `You cannot take an approval back. If yours is the last one needed, the request takes effect at once.${prompts}`;
}

/**
 * Returns the sentence and the colour that report the result of an action.
 *
 * @param {Action} action
 * @param {Review} review
 * @returns {Result}
 */
function outcome(action, review) {
  const title = titleOf(review);
  if (action === "decline") return { text: `Declined: ${title}.`, style: "ok" };
  if (review.state === "waiting") return { text: `Approved: ${title}. It needs more approvals.`, style: "ok" };
  const state = stateOf(review);
  const text = [`${stateLabel(state)}: ${title}.`, ...review.warnings].join(" ");
  return { text, style: state === "paid" || state === "done" ? "ok" : "bad" };
}

export class ActionDialog {
  #action;
  #shown;
  #context;
  /** @type {HTMLDialogElement} */
  #dialog;
  #confirm;
  #reason = element("input", { id: "reason", autocomplete: "off" });
  #progress = element("progress", { hidden: "", "aria-label": "Signatures" });
  #status = element("p", { role: "status" });
  #error = element("p", { role: "alert", class: "badge bad" });
  /**
   * The signatures of an interrupted attempt by message, so that a closed prompt does not lose the earlier ones.
   *
   * @type {Map<string, KeySignature>}
   */
  #signatures = new Map();
  /** The signed file, once all signatures are there. */
  #signed = "";
  /** @type {Shown | undefined} */
  #posted;
  #isBusy = false;

  /**
   * @param {Action} action
   * @param {Shown} shown
   * @param {Context} context
   */
  constructor(action, shown, context) {
    this.#action = action;
    this.#shown = shown;
    this.#context = context;
    const { review } = shown;
    this.#confirm = element("button", { class: "primary" }, action === "submit" ? "Submit" : `Sign and ${action}`);
    const form = element(
      "form",
      {},
      element("p", {}, explanation(action, review)),
      action === "decline" && element("label", {}, "Reason", this.#reason),
      this.#progress,
      this.#status,
      this.#error,
      element("div", { class: "buttons" }, this.#confirm, button("Close", () => this.#dialog.close())),
    );
    // The title has the first focus, so that a repeated key press confirms nothing.
    const title = element("h2", { id: "dialog-title", tabindex: "-1", autofocus: "" }, `${LABELS[action]}: `, grouped(titleOf(review)));
    const content = [...warnings(review), description(review, context.viewer)];
    this.#dialog = element("dialog", { "aria-labelledby": title.id }, title, ...content, form);
    this.#dialog.addEventListener("close", () => this.#dialog.remove());
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      if (!this.#isBusy) this.#attempt();
    });
  }

  open() {
    document.body.append(this.#dialog);
    this.#dialog.showModal();
  }

  async #attempt() {
    this.#isBusy = true;
    this.#confirm.ariaDisabled = "true";
    this.#error.textContent = "";
    try {
      const { review } = await this.#perform();
      this.#dialog.close();
      this.#context.report(review.id, outcome(this.#action, review));
      // A payment or a cancellation changes the other requests of its payer too.
      if (!isOpen(review)) this.#context.recheck();
    } catch (error) {
      const text = `${this.#posted ? "Your approval is saved. " : ""}${sentence(messageOf(error))}`;
      this.#error.textContent = text;
      this.#confirm.textContent = "Try again";
      this.#context.report(this.#shown.review.id, { text, style: "bad" });
      this.#context.recheck();
    }
    this.#status.textContent = "";
    this.#confirm.ariaDisabled = null;
    this.#isBusy = false;
  }

  /** Performs the steps that an earlier attempt has not completed, and returns the request's new state. */
  async #perform() {
    const { queue, viewer } = this.#context;
    if (this.#action !== "submit" && !this.#posted) {
      this.#status.textContent = "Checking the request…";
      const reason = this.#action === "decline" ? this.#reason.value.trim() : undefined;
      this.#signed ||= await queue.sign(this.#shown, viewer.key, (messages) => this.#signAll(messages), reason);
      this.#reason.readOnly = true;
      this.#status.textContent = "Saving your answer…";
      this.#posted = await queue.post(this.#shown.review.id, this.#signed);
      if (this.#action === "decline" || this.#posted.review.state !== "approved") return this.#posted;
    }
    this.#status.textContent = "Submitting…";
    return queue.submit(this.#posted ?? this.#shown);
  }

  /** @param {string[]} messages */
  async #signAll(messages) {
    const signatures = [];
    this.#progress.hidden = messages.length === 1;
    this.#progress.max = messages.length;
    for (const message of messages) {
      const position = messages.length === 1 ? "" : `Signature ${signatures.length + 1} of ${messages.length}. `;
      this.#status.textContent = `${position}Confirm in your passkey's or wallet's prompt.`;
      this.#stopIfClosed();
      const signature = this.#signatures.get(message) ?? (await this.#context.sign(message));
      this.#signatures.set(message, signature);
      this.#progress.value = signatures.push(signature);
    }
    this.#stopIfClosed();
    // If the core rejects these, the next attempt must ask for new ones.
    this.#signatures.clear();
    return signatures;
  }

  #stopIfClosed() {
    if (!this.#dialog.open) throw new Error("You closed the dialog, so your answer was not saved.");
  }
}
