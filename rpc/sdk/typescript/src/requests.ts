/** Payment requests, which wait side by side for approval. `quorate inbox` uses the same files. */
import { decoder, toBytes, toHex } from "./bytes.js";
import { shared } from "./core.js";
import { InvalidInput } from "./errors.js";
import { checkNames } from "./options.js";
import { MIB, files } from "./platform.js";
import { TransactionFile } from "./transaction-file.js";
import { Address, type AddressLike, type Amount, amountFields, written } from "./values.js";

/** A transfer that is made at most once. */
export interface RequestedPayment {
  /** The payment's idempotency key, which is unique among the payer's payments. */
  reference: string;
  /** The recipient. */
  to: AddressLike;
  /** The amount with its asset. */
  amount: Amount;
  /** Public text or bytes for the recipient. */
  memo?: string | Uint8Array;
}

/** The status of a payment's reference on the chain. */
export interface ReferenceState {
  /** The state. With `conflict`, the reference was used for a different payment. */
  state: "unused" | "paid" | "cancelled" | "conflict";
  /** The height of the block in which the payment was made. */
  height?: number;
}

/** One payment of a request in words. In a cancellation, `to`, `amount` and `memo` are empty. */
export interface PaymentReview {
  /** The payment's reference. */
  reference: string;
  /** The recipient's address with its checksum. */
  to: string;
  /** The amount, such as `5.25 EUR`. It names the issuer if the request has several assets. */
  amount: string;
  /** The memo with invisible characters escaped, or in hexadecimal if it is not text. */
  memo: string;
  /** The payment's state. With `unpaid`, the reference is unused, but only a new request can pay or cancel it. */
  state: "waiting" | "paid" | "unpaid" | "cancelled" | "conflict";
  /** The height of the block in which the payment was made. */
  height: number | null;
}

/** A payment request in words, with its approvals and its state on the chain. */
export interface RequestReview {
  /** The request's id. */
  id: string;
  /** The request's state. Only `waiting` and `approved` requests are open. */
  state: "waiting" | "approved" | "paid" | "partly_paid" | "cancelled" | "withdrawn" | "expired" | "failed" | "conflict";
  /** Whether the request cancels its references instead of paying them. */
  isCancellation: boolean;
  /** The address of the account that pays, in hexadecimal. */
  payer: string;
  /** The key that created the request. */
  author: string;
  /** The block time from which the request can no longer take effect, in Unix milliseconds. */
  expiresMs: number;
  /** Whether an open request has expired by this machine's clock. Only a later block can prove that. */
  isOverdue: boolean;
  /** Sentences with the number of payments, the total of each asset, the author, the expiry and the outcome. */
  summary: string[];
  /** The total of each asset as text, with the address of its issuer. */
  totals: { amount: string; issuer: string | null }[];
  /** The payments, or the references to cancel, in order. */
  payments: PaymentReview[];
  /** The total weight of the keys in `signed`. */
  weight: number;
  /** The weight that the payer needs. */
  threshold: number;
  /** The payer's keys that have approved. */
  signed: string[];
  /** The payer's other keys, including those that have declined. */
  missing: string[];
  /** The keys that have declined, with the reasons that they have signed. */
  declined: { key: string; reason: string }[];
  /** The number of signatures that an approval takes. A passkey or a wallet asks for each one. */
  signaturesPerApproval: number;
  /** Obstacles, risks and causes of failure, each with the next step. */
  warnings: string[];
  /** Whether the state was verified against the genesis document. */
  verified: boolean;
  /** The height of the block that the state refers to. */
  height: number;
  /** The timestamp of the block that the state refers to, in Unix milliseconds. A node can hide later blocks. */
  timestampMs: number;
}

interface RequestJson {
  text: string;
  id: string;
  payer: string;
  author: string;
  expires_ms: number;
  is_cancellation: boolean;
  references: string[];
}

/** Payments, or cancellations of references, with the approvals that they have collected. Calls return changed copies. */
export class PaymentRequest {
  /** The content of the file. */
  readonly data: Uint8Array;
  /** The request's id, which approvals and declines do not change. */
  readonly id: string;
  /** The account that pays, and whose keys must approve. */
  readonly payer: Address;
  /** The key that created the request. */
  readonly author: string;
  /** The block time from which the request can no longer take effect, in Unix milliseconds. */
  readonly expiresMs: number;
  /** Whether the request cancels its references instead of paying them. */
  readonly isCancellation: boolean;
  /** The references that the request pays or cancels. */
  readonly references: string[];

  /** Parses the content of a request's file and verifies its signatures, or throws `InvalidInput`. This needs no node. */
  constructor(text: string | Uint8Array) {
    const parsed = shared().run("read_payment_request", { request: toHex(toBytes(text)) }) as RequestJson;
    this.data = toBytes(parsed.text);
    this.id = parsed.id;
    this.payer = new Address(parsed.payer);
    this.author = parsed.author;
    this.expiresMs = parsed.expires_ms;
    this.isCancellation = parsed.is_cancellation;
    this.references = parsed.references;
  }

  /** Reads a request's file. */
  static load(path: string): PaymentRequest {
    return new PaymentRequest(files().read(path, 32 * MIB));
  }

  /** Writes the file. An existing file is replaced. */
  save(path: string): void {
    files().replace(path, this.toString());
  }

  /** Returns a copy that also has the approvals and declines of another copy of the same request. This needs no node. */
  merge(other: PaymentRequest): PaymentRequest {
    return requestOf(shared().run("merge_payment_requests", { request: toHex(this.data), other: toHex(other.data) }));
  }

  /** Returns the transactions that an approver signs. Each makes up to 21 payments, which succeed or fail together. */
  transactionFiles(): TransactionFile[] {
    const parts = shared().run("payment_request_files", { request: toHex(this.data) }) as { text: string }[];
    return parts.map(({ text }) => new TransactionFile(text));
  }

  /** Returns the text of the file. */
  toString(): string {
    return decoder.decode(this.data);
  }
}

/** Converts a payment into the form that the core takes. */
export function paymentJson(payment: RequestedPayment): object {
  checkNames(payment, ["reference", "to", "amount", "memo"]);
  const { reference, to, amount, memo = "" } = payment;
  if (typeof memo !== "string" && !(memo instanceof Uint8Array)) throw new InvalidInput("memo must be text or a Uint8Array");
  return { reference, to: written(new Address(to)), memo: toHex(toBytes(memo)), ...amountFields("amount", amount) };
}

/** Converts a request as the core returns it. */
export function requestOf(result: unknown): PaymentRequest {
  return new PaymentRequest((result as RequestJson).text);
}

/** Converts a review as the core returns it, whose field names have underscores. */
export function reviewOf(result: unknown): RequestReview {
  const camelCase = (name: string): string => name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
  return Object.fromEntries(Object.entries(result as object).map(([name, value]) => [camelCase(name), value])) as unknown as RequestReview;
}
