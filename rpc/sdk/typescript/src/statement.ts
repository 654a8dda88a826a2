/** Account statements with exact amounts. */
import type * as api from "./api.js";
import { decoder, fromHex } from "./bytes.js";
import { Address, type Amount, Asset } from "./values.js";

/** The asset and the period of a statement. */
export interface StatementOptions {
  /** The default is the native asset. */
  asset?: Asset;
  /** The start of the period, as a year, month, day or instant such as `"2026-03"`. The default is the start of the chain. */
  from?: string | Date;
  /** The end of the period. A year, month or day is included, and an instant is excluded. The default is now. */
  to?: string | Date;
}

/** The options of a statement's proofs. */
export interface StatementProofOptions extends StatementOptions {
  /** Whether a proof may reveal payments between other accounts, such as the other salaries of a payroll. By default, that throws. */
  allowOtherPayments?: boolean;
}

/** A whole statement as the core returns it. */
export type StatementJson = api.StatementAnswer & { verified: boolean; unproven: string[] };

/** One line of a statement. */
export interface Movement {
  /** The timestamp of the block, in Unix milliseconds. */
  timestampMs: number;
  /** The height of the block that contains the transaction. */
  height: number;
  /** The id of the transaction. */
  transaction: string;
  /** Whether the amount was added to the balance. Otherwise it was subtracted. */
  credit: boolean;
  /** The other account of a transfer, or `null` if the amount was minted or burned, or the counterparty in a contract call is unknown. */
  counterparty: Address | null;
  /** The amount that was added or subtracted. It is never negative. */
  amount: Amount;
  /** The balance after the movement. */
  balance: Amount;
  /** The memo as text. Bytes that are not UTF-8 are replaced. */
  memo: string;
  /** Whether the amount moved in a contract call. */
  contract: boolean;
  /** The forced transfers, holds and other actions of protocol version 4 behind the movement, if it has any. */
  actions?: api.Action[];
  /** The payer's or the minter's reference, which is its idempotency key, if it has one. */
  reference?: string;
  /** The counterparty's address with a checksum. If the node has not named a native counterparty, this is its Ethereum address. */
  counterpartyAddress?: string;
  /** Present if the amount is the sum of the native amounts that contracts paid during a call, whose counterparties are not recorded. */
  remainder?: true;
}

/** The balances and movements of one asset on one account in a period. */
export class Statement {
  /** The account that the statement is about. */
  readonly account: Address;
  /** The asset that the statement is about. */
  readonly asset: Asset;
  /** The first millisecond of the period, or `null` if it starts at genesis. */
  readonly fromMs: number | null;
  /** The first millisecond after the period, or `null` if it ends with the latest block. */
  readonly toMs: number | null;
  /** Whether the chain has a block after the period. If not, the statement is provisional. */
  readonly periodEnded: boolean;
  /** The balance at the start of the period. */
  readonly opening: Amount;
  /** The balance at the end of the period. */
  readonly closing: Amount;
  /** The movements, oldest first. */
  readonly movements: Movement[];
  /** Whether the statement was verified against the genesis document. */
  readonly verified: boolean;
  /** A sentence for each claim that is not proven. Show these wherever you show the statement. */
  readonly unproven: string[];

  /** @internal */
  constructor(whole: StatementJson) {
    this.account = new Address(whole.account);
    this.asset = new Asset({ ...whole, id: whole.asset });
    this.fromMs = whole.from_ms;
    this.toMs = whole.to_ms;
    this.periodEnded = whole.period_ended;
    this.opening = this.asset.units(BigInt(whole.opening.balance));
    this.closing = this.asset.units(BigInt(whole.closing.balance));
    this.movements = whole.movements.map((line) => ({
      timestampMs: line.timestamp_ms,
      height: line.height,
      transaction: line.transaction,
      credit: line.credit,
      counterparty: line.counterparty === null ? null : new Address(line.counterparty),
      amount: this.asset.units(BigInt(line.amount)),
      balance: this.asset.units(BigInt(line.balance)),
      memo: decoder.decode(fromHex(line.memo)),
      contract: line.contract ?? false,
      ...(line.actions && { actions: line.actions }),
      ...(line.reference ? { reference: line.reference } : {}),
      ...(line.counterparty_address ? { counterpartyAddress: line.counterparty_address } : {}),
      ...(line.remainder ? { remainder: true as const } : {}),
    }));
    this.verified = whole.verified;
    this.unproven = whole.unproven;
  }
}
