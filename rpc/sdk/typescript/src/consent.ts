/** Warns before an account's first signature gives an organisation control of it. The Rust SDK has the same rule in `consent.rs`. */
import type { Client } from "./client.js";
import { InvalidInput, NotFound, QuorateError } from "./errors.js";
import { Address, type AddressLike } from "./values.js";

/** When a client has checked this many accounts, it forgets them. */
const CHECKED_ACCOUNTS = 65_536;
/** The first byte of the key and of the value of an account's `standing` entry. The value's next byte is 1 after consent. */
const STANDING = "12";

/** The consent setting of one client, and the accounts that it has already checked. */
export class Consent {
  /** The setting, which is empty if the client only warns. The core applies it to the steps that consent explicitly. */
  readonly setting: string;
  readonly #client: Client;
  readonly #checked = new Set<string>();

  constructor(client: Client, setting?: string) {
    this.#client = client;
    this.setting = setting || globalThis.process?.env?.QUORATE_CONSENT || "";
    if (!/^(|refuse|[0-9a-f]{64})$/.test(this.setting)) {
      throw new InvalidInput("invalid value for consent or QUORATE_CONSENT: expected `refuse` or an organisation's id");
    }
  }

  /** Warns or fails if the sender, given in hexadecimal, or the actor of a step would consent to its organisation. */
  async check(sender: string, steps: { actor?: AddressLike | null }[]): Promise<void> {
    const actors = steps.flatMap((step) => step.actor ?? []);
    for (const address of [sender, ...actors.map((actor) => new Address(actor).hex)]) {
      if (!this.#checked.has(address)) await this.#checkAccount(address);
    }
  }

  async #checkAccount(address: string): Promise<void> {
    let organisation: string | null;
    try {
      organisation = await this.#awaitingConsent(address);
    } catch (error) {
      if (this.setting || !(error instanceof QuorateError)) throw error;
      // Before the first block, all accounts come from the genesis document.
      if (error.reason === "not_provable") return;
      this.#warn(address, `cannot check whether this transaction gives an organisation control of ${new Address(address)}: ${error.message}`);
      // A node that lacks the account may lag behind the one that receives the transaction.
      if (!error.temporary && !(error instanceof NotFound)) this.#remember(address);
      return;
    }
    if (organisation !== null && organisation !== this.setting) {
      const warning =
        `the account ${new Address(address)} is registered for the organisation ${organisation}, and this transaction gives its consent. ` +
        "The organisation's admins can then replace the account's keys and take its funds. If you did not choose that organisation, " +
        'read "Consent to an organisation" in docs/concepts/accounts.md';
      if (this.setting) throw new InvalidInput(`nothing was sent, because the consent setting forbids it: ${warning}`, { reason: "consent_refused" });
      this.#warn(address, warning);
    }
    this.#remember(address);
  }

  /** Returns the account's organisation if the account's next signature is its consent. */
  async #awaitingConsent(address: string): Promise<string | null> {
    const { nonce, organisation } = await this.#client.call("account", { address });
    if (nonce > 0 || !organisation) return null;
    const standing = await this.#client.call("query_state", { key: STANDING + address });
    return standing.value?.startsWith(`${STANDING}01`) || (await this.#hasExplicitConsent()) ? null : organisation;
  }

  /** Checks the setting `explicit_consent`. It counts as off if it cannot be read, as on a node of release 0.5. */
  async #hasExplicitConsent(): Promise<boolean> {
    const settings = await this.#client.call("registry_settings").catch(() => null);
    return settings?.explicit_consent ?? false;
  }

  #warn(address: string, warning: string): void {
    // A concurrent call may have warned meanwhile.
    if (!this.#checked.has(address)) console.warn(`warning: ${warning}`);
  }

  #remember(address: string): void {
    if (this.#checked.size >= CHECKED_ACCOUNTS) this.#checked.clear();
    this.#checked.add(address);
  }
}
