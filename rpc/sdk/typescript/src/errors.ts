/** The SDK's errors. Each one states whether it is safe to repeat the call that threw it. */
import type { ReceiptView, TransactionAnswer } from "./api.js";
import { fromHex } from "./bytes.js";
import { type Decoded, fromCore } from "./decoded.js";

/** An error as the WebAssembly core reports it. @internal */
export interface ErrorDetails {
  kind: string;
  message: string;
  retry_safe: boolean;
  temporary: boolean;
  retry_after_ms: number | null;
  reason: string | null;
  data: Record<string, unknown> | null;
  transaction: { id: string; nonce: number; tx: string } | null;
  receipt: TransactionAnswer | null;
  revert?: object | null;
  revert_data?: string | null;
}

/** The base class of all errors of the SDK. */
export class QuorateError extends Error {
  /** Whether repeating the same call cannot execute a payment twice. */
  readonly retrySafe: boolean;
  /** Whether the cause may pass by itself. Repeat a call only if `retrySafe` is true too. */
  readonly temporary: boolean;
  /** The milliseconds after which the node expects the same request to succeed. */
  readonly retryAfterMs?: number;
  /** The stable name of the node's error or of the failed step's error, such as `insufficient_balance`. */
  readonly reason?: string;
  /** The details that the node sent with its error, or the failed transaction with its receipt. */
  readonly data?: object;
  /** The id of the transaction that the error is about. */
  readonly transactionId?: string;
  /** The nonce of a transaction that has no receipt. */
  readonly nonce?: number;
  /** The signed bytes of a transaction that has no receipt. Store them, and pass them to `Client.status`. */
  readonly transaction?: Uint8Array;
  /** The first 1,024 bytes of the data with which a contract reverted. */
  readonly revertData?: Uint8Array;
  /** The decoded error with which a contract reverted in `Account.call` or `Contract.read`. */
  readonly revert?: Decoded;

  /** @internal */
  constructor(message: string, details: Partial<ErrorDetails> = {}) {
    super(message);
    this.name = new.target.name;
    this.retrySafe = details.retry_safe ?? true;
    this.temporary = details.temporary ?? false;
    this.retryAfterMs = details.retry_after_ms ?? undefined;
    this.reason = details.reason ?? details.receipt?.receipt.error ?? undefined;
    this.data = details.data ?? details.receipt ?? undefined;
    this.transactionId = details.transaction?.id ?? details.receipt?.id;
    this.nonce = details.transaction?.nonce;
    this.transaction = details.transaction ? fromHex(details.transaction.tx) : undefined;
    const failure = (this.data as { receipt?: ReceiptView } | undefined)?.receipt?.events.find((event) => event.type === "contract_failed");
    const revertData = details.revert_data ?? failure?.revert_data;
    this.revertData = revertData === undefined ? undefined : fromHex(revertData);
    this.revert = details.revert ? (fromCore(details.revert) as Decoded) : undefined;
  }

  /** Converts an error of the WebAssembly core. @internal */
  static fromCore(details: ErrorDetails): QuorateError {
    return new (KINDS[details.kind] ?? QuorateError)(details.message, details);
  }
}

/** An argument or a file is invalid. */
export class InvalidInput extends QuorateError {}

/** A signer failed, or a key could not be unlocked. */
export class SignerFailed extends QuorateError {}

/** No node gave a valid response. */
export class Unavailable extends QuorateError {}

/** The requested item does not exist. */
export class NotFound extends QuorateError {}

/** A node rejected the request, or the transaction failed in the simulation for its gas estimate. `reason` gives the cause. */
export class Rejected extends QuorateError {}

/** A response or a proof could not be verified against the genesis document. */
export class Unverified extends QuorateError {}

/** The transaction was committed, but a step failed, so none took effect. `reason` gives the cause. */
export class TransactionFailed extends QuorateError {}

/** The transaction can never be committed, because it has expired or another one has used its nonce. */
export class NeverCommitted extends QuorateError {}

/** The transaction may have been committed, or may still be. */
export class OutcomeUnknown extends QuorateError {}

/** The idempotency key was already used for other steps or, with the reason `cancelled`, was cancelled. */
export class IdempotencyConflict extends QuorateError {}

/** The payment was already made, but no node still has its receipt. */
export class AlreadyExecuted extends QuorateError {}

const KINDS: Partial<Record<string, typeof QuorateError>> = {
  invalid_input: InvalidInput,
  signer: SignerFailed,
  unavailable: Unavailable,
  not_found: NotFound,
  rejected: Rejected,
  unverified: Unverified,
  failed: TransactionFailed,
  never_committed: NeverCommitted,
  outcome_unknown: OutcomeUnknown,
  idempotency_conflict: IdempotencyConflict,
  already_executed: AlreadyExecuted,
};
