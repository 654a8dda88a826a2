/** Committed transactions, as receipts and as events. */
import type * as api from "./api.js";
import { decoder, fromHex } from "./bytes.js";
import { shared } from "./core.js";
import type { Proof } from "./proof.js";
import { Address } from "./values.js";

const SERVICE = "0x51756f7261746500000000000000000000000003";

/** An amount that a transaction transferred, minted, burned or moved in a contract call. */
export interface AssetMovement {
  /** The account that was debited, or `null` if the amount was minted or is a `remainder`. */
  sender: Address | null;
  /** The account that was credited, or `null` if the amount was burned or is a `remainder`. */
  to: Address | null;
  /** The asset's id. Compare it with `Asset.id`. */
  asset: string;
  /** The amount in the asset's smallest unit. */
  units: bigint;
  /** The memo of a transfer as text, or an empty string. Bytes that are not UTF-8 are replaced. */
  memo: string;
  /** The payer's or the minter's reference, which is its idempotency key. */
  reference: string | null;
  /** Whether the amount moved in a contract call or an Ethereum transaction. */
  contract: boolean;
  /** Whether this is one side of the native amounts that contracts paid during a call, for which the chain records no other party. */
  remainder: boolean;
}

/** A committed transaction with its outcome. */
export class Committed {
  /** The transaction's id, in hexadecimal. */
  readonly id: string;
  /** The height of the block that contains the transaction. */
  readonly height: number;
  /** The transaction's position in its block. */
  readonly index: number;
  /** The timestamp of the block, in Unix milliseconds. */
  readonly timestampMs: number;
  /** Whether all steps succeeded. Otherwise none took effect. */
  readonly succeeded: boolean;
  /** The events in the transaction's receipt. */
  readonly events: api.Event[];
  /** The transaction as it was committed, including the steps that an SDK has added. */
  readonly transaction: api.TransactionView;
  readonly #receipt: api.ReceiptView;

  /** Converts a transaction as the method `tx` returns it. */
  constructor(answer: api.TransactionAnswer) {
    this.id = answer.id;
    this.height = answer.height;
    this.index = answer.index;
    this.timestampMs = answer.timestamp_ms;
    this.succeeded = answer.receipt.status === "success";
    this.events = answer.receipt.events;
    this.transaction = answer.transaction;
    this.#receipt = answer.receipt;
  }

  /** The gas that the transaction's contract calls used. */
  get gasUsed(): number {
    return this.events.reduce((sum, event) => sum + ("gas_used" in event ? event.gas_used : 0), 0);
  }

  /** The logs that contracts emitted, in order. */
  get logs(): api.Log[] {
    return this.events.flatMap((event) => (event.type === "contract_ran" ? event.logs : []));
  }

  /** The replies of the chain's service to the transaction's operations, in order. */
  get replies(): Uint8Array[] {
    return this.logs.filter((log) => log.address === SERVICE).map((log) => fromHex(log.data));
  }

  /** Every amount that the transaction moved, as statements list them. The list is empty if the transaction failed. */
  get movements(): AssetMovement[] {
    // JavaScript may have rounded a number that moves nothing, such as a document's size, to one that the core rejects.
    const clamp = (_: string, value: unknown) => (typeof value === "number" ? Math.min(value, Number.MAX_SAFE_INTEGER) : value);
    const answer = JSON.parse(JSON.stringify({ transaction: this.transaction, receipt: this.#receipt }, clamp));
    const movements = shared().run("movements", answer) as api.Movement[];
    return movements.map((one) => ({
      sender: one.from ? new Address(one.from) : null,
      to: one.to ? new Address(one.to) : null,
      asset: one.asset,
      units: BigInt(one.amount),
      memo: decoder.decode(fromHex(one.memo)),
      reference: one.reference ?? null,
      contract: one.contract ?? false,
      remainder: one.remainder ?? false,
    }));
  }

  /** The forced transfers, changes of holds and other actions of protocol version 4, which explain {@link Committed.movements}. */
  get actions(): api.Action[] {
    const events = this.events.filter((event) => event.type === "contract_ran");
    return shared().run("actions", { sender: this.transaction.account, events }) as api.Action[];
  }
}

/** A committed transaction from an event stream. It may have failed. */
export class TransactionEvent extends Committed {
  /** The position in the chain, which is the same on all nodes. */
  readonly cursor: string;

  /** Converts a notice of the API's event stream. */
  constructor(notice: api.TransactionNotice) {
    // JavaScript rounds large numbers in the steps, so the movements cannot be derived from those again.
    super({ ...notice, receipt: { ...notice.receipt, movements: notice.movements } });
    this.cursor = notice.cursor;
  }
}

interface ProofSource {
  proof(method: "tx", params: { id: string }): Promise<Proof>;
}

/** A transaction that was committed and has succeeded. */
export class Receipt extends Committed {
  /** Whether an earlier call with the same idempotency key had already made the payment. */
  readonly repeated: boolean;
  readonly #client: ProofSource;

  /** @internal */
  constructor(client: ProofSource, result: unknown) {
    const answer = result as api.TransactionAnswer & { repeated: boolean };
    super(answer);
    this.repeated = answer.repeated;
    this.#client = client;
  }

  /** Fetches a proof of the transaction and its outcome, which anyone can verify offline. */
  proof(): Promise<Proof> {
    return this.#client.proof("tx", { id: this.id });
  }
}
