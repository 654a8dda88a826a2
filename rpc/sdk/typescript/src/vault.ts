/** The vault of your own organisation, and its collections of private records. */
import type { Account } from "./account.js";
import type * as api from "./api.js";
import type { Driver } from "./driver.js";
import { checkNames } from "./options.js";
import type { NodeOptions } from "./platform.js";
import { type Erasure, type Fields, type FieldsJson, PrivateRecord, type StoredRecord, UnexaminedRecord, fieldsJson } from "./private-records.js";
import { Proof } from "./proof.js";
import type { Receipt } from "./records.js";
import type { AddressLike } from "./values.js";

/** The node of your own organisation that receives private calls. Its URL must use `https`, unless it is loopback. */
export interface VaultOptions extends NodeOptions {
  /** The time in milliseconds for which a call waits for the vault. The default is 60,000. */
  timeoutMs?: number;
}

/** The options of {@link Collection.put}. */
export interface PutOptions {
  /** The only account that can commit the record. */
  actor: AddressLike;
  /** The record that the new one replaces. The transaction fails unless that record is still current. */
  replaces?: string;
  /** The latest block time at which the record can be committed, in Unix milliseconds. The default is an hour from now. */
  untilMs?: number;
}

/** The options of {@link Collection.list} and {@link Collection.search}. */
export interface RecordListOptions {
  /** Whether to leave out replaced, erased and expired records. */
  current?: boolean;
  /** The number of the record after which the list starts. */
  after?: number;
}

type Run = (operation: string, args: object) => Promise<unknown>;

interface Page {
  items: ({ record: api.PrivateRecord } | { unexamined: api.UnexaminedRecord })[];
  next: number | null;
}

/** The vault of one node of your own organisation. Get one from `Client.vault`. Its calls never fail over. */
export class Vault {
  readonly #run: Run;

  /** @internal */
  constructor(driver: Driver, settings: object) {
    this.#run = (operation, args) => driver.run(operation, { vault: settings, ...args });
  }

  /** Returns the collection with this id. It sends no request. */
  collection(id: string): Collection {
    return new Collection(this.#run, id, 0);
  }

  /** Returns the state of this vault and of the other members' vaults, for all collections that the token names. */
  async status(): Promise<api.PrivateStatusView> {
    return (await this.#run("private_vault_status", {})) as api.PrivateStatusView;
  }
}

/**
 * A collection as your own vault serves it. Get one from {@link Vault.collection}. Its calls about records see every transaction
 * whose receipt the client has returned.
 */
export class Collection {
  readonly #vault: Run;
  readonly #minHeight: number;

  /** @internal */
  constructor(
    vault: Run,
    /** The collection's id. */
    readonly id: string,
    minHeight: number,
  ) {
    this.#vault = vault;
    this.#minHeight = minHeight;
  }

  #run(operation: string, args: object): Promise<unknown> {
    return this.#vault(operation, { collection: this.id, min_height: this.#minHeight, ...args });
  }

  /** Returns a handle whose calls wait until the vault has applied this height. Use it to see another process's write. */
  withMinHeight(height: number): Collection {
    return new Collection(this.#vault, this.id, height);
  }

  /**
   * Stores a record in enough members' vaults, and returns its commitment and the step that commits it. Nothing reaches the
   * chain, so it is safe to repeat the call, which gives another commitment.
   */
  async put(fields: Fields, options: PutOptions): Promise<StoredRecord> {
    checkNames(options, ["actor", "replaces", "untilMs"]);
    const { actor, replaces, untilMs } = options;
    return (await this.#run("private_put", { fields: fieldsJson(fields), actor, replaces, until_ms: untilMs })) as StoredRecord;
  }

  /**
   * Stores a record and commits it in a transaction of its own. Each call creates another record. To commit a record exactly
   * once in spite of crashes, store the step that {@link put} returns, and send it with an idempotency key.
   *
   * Throws the errors of {@link Account.send} once the record is stored. If {@link put} fails, nothing reaches the chain.
   */
  async write(account: Account, fields: Fields, options: Pick<PutOptions, "replaces"> = {}): Promise<{ commitment: string; receipt: Receipt }> {
    checkNames(options, ["replaces"]);
    const { commitment, step } = await this.put(fields, { actor: account, ...options });
    return { commitment, receipt: await account.send([step]) };
  }

  /** Returns a record's state, and its fields if it is pending or available. A missing record has the state `unknown`. */
  async get(commitment: string): Promise<PrivateRecord> {
    return new PrivateRecord((await this.#run("private_get", { commitment })) as api.PrivateRecord);
  }

  /**
   * Returns the record that a step commits, with its fields. Check them before you sign another member's transaction. Throws
   * `InvalidInput` if the step commits no record to this collection, and `NotFound` if your vault lacks the fields.
   */
  async recordOf(step: api.StepInput | api.Step): Promise<PrivateRecord> {
    return new PrivateRecord((await this.#run("private_record_of", { step })) as api.PrivateRecord);
  }

  /** Yields the committed records, oldest first. A record has no fields unless it is available. */
  list(options: RecordListOptions = {}): AsyncGenerator<PrivateRecord, void> {
    // Without search terms, the vault returns every record, with or without its fields.
    return this.#items(undefined, options) as AsyncGenerator<PrivateRecord, void>;
  }

  /** Yields the records whose fields have all these values, and those that the vault cannot examine, oldest first. */
  search(matching: Fields, options: RecordListOptions = {}): AsyncGenerator<PrivateRecord | UnexaminedRecord, void> {
    return this.#items(fieldsJson(matching), options);
  }

  async *#items(matching: FieldsJson | undefined, options: RecordListOptions): AsyncGenerator<PrivateRecord | UnexaminedRecord, void> {
    checkNames(options, ["current", "after"]);
    for (let after: number | null = options.after ?? 0; after !== null; ) {
      const page = (await this.#run("private_page", { matching, current: options.current ?? false, after })) as Page;
      yield* page.items.map((item) => ("record" in item ? new PrivateRecord(item.record) : new UnexaminedRecord(item.unexamined)));
      after = page.next;
    }
  }

  /** Gives your organisation's consent to erase a record, which cannot be withdrawn. Send the result's `step` if it has one. */
  async erase(commitment: string): Promise<Erasure> {
    return (await this.#run("private_erase", { commitment })) as Erasure;
  }

  /**
   * Returns a proof of the named fields of a committed record, for {@link Proof.verifyDisclosure}. It hides the other fields. With
   * `receipts`, it also proves the committing transaction, and so reveals that transaction's other steps.
   */
  async disclose(commitment: string, fields: string[] | "all", options: { receipts?: boolean } = {}): Promise<Proof> {
    checkNames(options, ["receipts"]);
    return new Proof((await this.#run("private_disclose", { commitment, fields, receipts: options.receipts ?? false })) as string);
  }

  /** Returns the collection's state in your vault and in those of the other members. */
  async status(): Promise<api.CollectionStatus> {
    return (await this.#run("private_status", {})) as api.CollectionStatus;
  }
}
