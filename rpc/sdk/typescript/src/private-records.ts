/** The values that private calls take and return. Neither logging one nor an error shows a field's name or value. */
import type * as api from "./api.js";
import { fromBase64, toBase64, toBytes } from "./bytes.js";
import { InvalidInput, NotFound } from "./errors.js";

/** The fields of a record by name. Text is stored as UTF-8. */
export type Fields = Record<string, string | Uint8Array>;

export type FieldsJson = Record<string, string | { base64: string }>;

/** Returns fields in the form of the API. */
export function fieldsJson(fields: Fields): FieldsJson {
  if (Object.prototype.toString.call(fields) !== "[object Object]") throw new InvalidInput("the fields must be an object of names and values");
  const convert = (value: unknown): FieldsJson[string] => {
    if (value instanceof Uint8Array) return { base64: toBase64(value) };
    if (typeof value !== "string") throw new InvalidInput("a field's value must be a string or a Uint8Array. Convert a number with String()");
    return value;
  };
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, convert(value)]));
}

/** A record's commitment with the fields that are known. */
export class RecordFields {
  readonly #fields?: Fields;

  /** @internal */
  constructor(
    /** The salted hash that identifies the record on the chain, in hexadecimal. */
    readonly commitment: string,
    fields?: FieldsJson | null,
  ) {
    const entries = Object.entries(fields ?? {}).map(([name, value]) => [name, typeof value === "string" ? value : fromBase64(value.base64)] as const);
    this.#fields = fields ? Object.fromEntries(entries) : undefined;
  }

  /** The fields, if they are known. The type of a value is not stored, so it is a string whenever it is printable UTF-8. */
  get fields(): Fields | undefined {
    return this.#fields;
  }

  /** Returns the bytes of a field, or throws `NotFound`. */
  bytes(name: string): Uint8Array {
    if (this.#fields && Object.hasOwn(this.#fields, name)) return toBytes(this.#fields[name]);
    throw new NotFound(`the fields of the record ${this.commitment} ${this.#fields ? "do not include the requested one" : "are not available"}`);
  }

  /** Returns the text of a field. Throws `NotFound` if it is missing, and `InvalidInput` if it is not UTF-8. */
  text(name: string): string {
    const value = this.bytes(name);
    try {
      return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(value);
    } catch {
      throw new InvalidInput(`the requested field of the record ${this.commitment} is not UTF-8. Use bytes()`);
    }
  }
}

/** A private record as your vault knows it. It has fields if its state is `pending` or `available`. */
export class PrivateRecord extends RecordFields {
  /** The record's state in your vault. */
  readonly state: api.RecordState;
  /** Whether the record is committed, and neither replaced, erased nor expired. */
  readonly current: boolean;
  /** The id of the organisation that wrote the record. */
  readonly writer?: string;
  /** The position of a committed record in its collection, starting at 1. */
  readonly number?: number;
  /** The time of the block that committed the record, in Unix milliseconds. */
  readonly timeMs?: number;
  /** The block time from which the record is expired, in Unix milliseconds. */
  readonly expiryMs?: number;
  /** The commitment of the record that replaced this one. */
  readonly replacedBy?: string;
  /** The conditions under which a pending record can be committed. */
  readonly pending?: api.PendingRecord;
  /** The members whose consent to erase the record your vault has received. */
  readonly erasureSigners: string[];

  /** Converts a response of `private_get`. */
  constructor(record: api.PrivateRecord) {
    super(record.commitment, record.fields as FieldsJson | undefined);
    this.state = record.state;
    this.current = record.current;
    this.writer = record.writer ?? undefined;
    this.number = record.number ?? undefined;
    this.timeMs = record.time_ms ?? undefined;
    this.expiryMs = record.expiry_ms ?? undefined;
    this.replacedBy = record.replaced_by ?? undefined;
    this.pending = record.pending ?? undefined;
    this.erasureSigners = record.erasure_signers ?? [];
  }
}

/** A committed record whose fields your vault cannot read, and that may therefore match a search. */
export class UnexaminedRecord {
  /** The position of the record in its collection, starting at 1. */
  readonly number: number;
  /** The salted hash that identifies the record on the chain, in hexadecimal. */
  readonly commitment: string;
  /** The reason why the vault cannot read the fields. */
  readonly state: api.RecordState;

  /** @internal */
  constructor(record: api.UnexaminedRecord) {
    this.number = record.number;
    this.commitment = record.commitment;
    this.state = record.state;
  }
}

/** A record that enough members have stored, but that is not committed yet. */
export interface StoredRecord {
  /** The salted hash that identifies the record on the chain, in hexadecimal. */
  commitment: string;
  /** The step that commits the record. Only the account that was named when the record was written can use it. */
  step: api.StepInput;
}

/** The progress of a record's erasure. */
export interface Erasure extends Omit<api.PrivateEraseView, "step"> {
  /** The step that erases the record, once enough members have agreed. Any account can send it. */
  step?: api.StepInput;
}

/** The proven transaction that committed a record. */
export interface CommittingTransaction {
  /** The transaction's id, in hexadecimal. */
  id: string;
  /** The height of the block that contains the transaction. */
  height: number;
  /** The account for which the `put_private` step acted. */
  actor: string;
  /** The organisations whose vaults signed storage receipts. A receipt does not mean approval. */
  receipts: string[];
}

export interface DisclosureJson {
  records: { entry: api.RecordView; fields: { name: string; value: FieldsJson[string] }[]; hidden: number | null; transaction: CommittingTransaction | null }[];
  complete: boolean;
  height: number;
  timestamp_ms: number;
}

/** A record in a verified disclosure. It has the proven fields, or none if the record is withheld. */
export class DisclosedRecord extends RecordFields {
  /** The public facts about the record, such as its `writer`, its `time_ms` and whether it is `current`. */
  readonly entry: api.RecordView;
  /** The number of fields that stay hidden, unless the record is withheld. */
  readonly hidden?: number;
  /** The transaction that committed the record, if the file proves it. */
  readonly transaction?: CommittingTransaction;

  /** @internal */
  constructor({ entry, fields, hidden, transaction }: DisclosureJson["records"][number]) {
    super(entry.commitment, fields.length > 0 ? Object.fromEntries(fields.map(({ name, value }) => [name, value])) : undefined);
    this.entry = entry;
    this.hidden = hidden ?? undefined;
    this.transaction = transaction ?? undefined;
  }
}

/** The verified content of a disclosure file. */
export class Disclosure {
  /** The records, newest first. */
  readonly records: DisclosedRecord[];
  /** Whether `records` lists every record that the collection had at `height`. */
  readonly complete: boolean;
  /** The height of the block whose state is proven. */
  readonly height: number;
  /** The time of the block at `height`, in Unix milliseconds. */
  readonly timestampMs: number;

  /** @internal */
  constructor(disclosed: DisclosureJson) {
    this.records = disclosed.records.map((record) => new DisclosedRecord(record));
    this.complete = disclosed.complete;
    this.height = disclosed.height;
    this.timestampMs = disclosed.timestamp_ms;
  }
}
