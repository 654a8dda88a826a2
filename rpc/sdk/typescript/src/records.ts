/** Committed transactions, as receipts and as events. */
import type * as api from "./api.js";
import { decoder, fromHex } from "./bytes.js";
import { shared } from "./core.js";
import type { Proof } from "./proof.js";
import { Address } from "./values.js";

const SERVICE = "0x51756f7261746500000000000000000000000003";

/** A transfer that has taken effect. */
export interface Transfer {
  /** The account that paid the amount. */
  sender: Address;
  /** The account that received the amount. */
  to: Address;
  /** The asset's id. Compare it with `Asset.id`. */
  asset: string;
  /** The amount in the asset's smallest unit. */
  units: bigint;
  /** The memo as text. Bytes that are not UTF-8 are replaced. */
  memo: string;
}

/** An amount that a transaction transferred, minted, burned or moved in a contract call. */
export interface AssetMovement {
  /** The account that was debited, or `null` if the amount was minted or a contract call has no single payer. */
  sender: Address | null;
  /** The account that was credited, or `null` if the amount was burned or a contract call has no single payee. */
  to: Address | null;
  /** The asset's id. Compare it with `Asset.id`. */
  asset: string;
  /** The amount in the asset's smallest unit. */
  units: bigint;
  /** The memo of a transfer as text, or an empty string. Bytes that are not UTF-8 are replaced. */
  memo: string;
  /** Whether the amount is a net effect of a contract call or an Ethereum transaction. */
  contract: boolean;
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

  /** Converts a transaction as the method `tx` returns it. */
  constructor(answer: api.TransactionAnswer) {
    this.id = answer.id;
    this.height = answer.height;
    this.index = answer.index;
    this.timestampMs = answer.timestamp_ms;
    this.succeeded = answer.receipt.status === "success";
    this.events = answer.receipt.events;
    this.transaction = answer.transaction;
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
    // Other steps and events can hold a number that JavaScript has rounded, such as a document's size, which the core rejects.
    const instructions = this.transaction.instructions.filter((step) => step.type === "transfer");
    const events = this.events.filter((event) => ["transferred", "minted", "burned", "contract_ran"].includes(event.type));
    const movements = shared().run("movements", { instructions, events }) as api.Movement[];
    return movements.map((one) => ({
      sender: one.from ? new Address(one.from) : null,
      to: one.to ? new Address(one.to) : null,
      asset: one.asset,
      units: BigInt(one.amount),
      memo: decoder.decode(fromHex(one.memo)),
      contract: one.contract ?? false,
    }));
  }

  /** The forced transfers, changes of holds and other actions of protocol version 4, which explain {@link Committed.movements}. */
  get actions(): api.Action[] {
    const events = this.events.filter((event) => event.type === "contract_ran");
    return shared().run("actions", { sender: this.transaction.account, events }) as api.Action[];
  }

  /** The `transfer` steps that took effect. Unlike {@link Committed.movements}, it omits mints, burns and payments through contracts. */
  get transfers(): Transfer[] {
    return this.transaction.instructions.flatMap((step) => {
      if (step.type !== "transfer" || !this.succeeded) return [];
      const sender = new Address(step.actor ?? this.transaction.account);
      return [{ sender, to: new Address(step.to), asset: step.asset, units: BigInt(step.amount), memo: decoder.decode(fromHex(step.memo)) }];
    });
  }
}

/** A committed transaction from an event stream. It may have failed. */
export class TransactionEvent extends Committed {
  /** The position in the chain, which is the same on all nodes. */
  readonly cursor: string;

  /** Converts a notice of the API's event stream. */
  constructor(notice: api.TransactionNotice) {
    super(notice);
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
