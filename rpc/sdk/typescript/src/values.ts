/** Addresses, assets and exact amounts, and their conversion into the fields of steps. */
import type { StepInput } from "./api.js";
import { toHex } from "./bytes.js";
import { shared } from "./core.js";
import { InvalidInput } from "./errors.js";
import { checkNames } from "./options.js";
import type { KeyKind } from "./signatures.js";

/** An address in any form, or an account or a signer that has one. */
export type AddressLike = string | { readonly address: Address };

interface AddressForms {
  hex: string;
  bech32m: string;
  evm: string;
  kind: KeyKind;
  has_checksum: boolean;
}

/** An account's address. It is parsed from hex, `quorate1…` or a wallet's `0x…`, and displayed as `quorate1…`. */
export class Address {
  /** The form in which the API returns addresses. */
  readonly hex: string;
  /** The form `quorate1…`, which has a checksum. */
  readonly bech32m: string;
  /** The Ethereum address under which contracts see the account. */
  readonly evm: string;
  /** The kind of the key with which the account was created. */
  readonly kind: KeyKind;
  /** Whether the address came from a key, or was written in a form that reveals typing errors. */
  readonly hasChecksum: boolean;

  /** Parses an address, or throws `InvalidInput`. */
  constructor(address: AddressLike) {
    const forms = shared().run("address", { address: written(address) }) as AddressForms;
    this.hex = forms.hex;
    this.bech32m = forms.bech32m;
    this.evm = forms.evm;
    this.kind = forms.kind;
    this.hasChecksum = forms.has_checksum;
  }

  /** The address itself, so that it is an {@link AddressLike}. */
  get address(): this {
    return this;
  }

  /** Checks whether `other` is the same address, in whichever form. */
  equals(other: AddressLike): boolean {
    return this.hex === new Address(other).hex;
  }

  /** Returns the form `quorate1…`. */
  toString(): string {
    return this.bech32m;
  }

  /** Returns the form `quorate1…`, for `JSON.stringify`. */
  toJSON(): string {
    return this.bech32m;
  }
}

/** Returns the address of a value that has one, and any other value unchanged. */
function addressText(value: unknown): unknown {
  const address = (value as { address?: unknown } | null | undefined)?.address;
  return address instanceof Address ? address.hex : value;
}

/** Works like `addressText`, but keeps the checksum of an address that had one. */
export function written(value: unknown): unknown {
  const address = (value as { address?: unknown } | null | undefined)?.address;
  return address instanceof Address && address.hasChecksum ? address.bech32m : addressText(value);
}

/** An asset as the API returns it. */
export interface AssetJson {
  /** The asset's id, in hexadecimal. */
  id: string;
  /** The asset's symbol, such as `EUR`. */
  symbol: string;
  /** The account that created the asset, or `null` for the native asset. */
  issuer: string | null;
  /** The number of decimal places. */
  decimals: number;
}

/** An asset, which makes exact amounts of itself. */
export class Asset {
  /** The asset's id, in hexadecimal. */
  readonly id: string;
  /** Different issuers can use the same symbol, so compare ids and not symbols. */
  readonly symbol: string;
  /** The account that created the asset, or `null` for the native asset. */
  readonly issuer: Address | null;
  /** The number of decimal places. With 2, an amount of 5.25 has 525 units. */
  readonly decimals: number;

  /** Converts an asset as the API returns it. */
  constructor(asset: AssetJson) {
    this.id = asset.id;
    this.symbol = asset.symbol;
    this.issuer = asset.issuer === null ? null : new Address(asset.issuer);
    this.decimals = asset.decimals;
  }

  /**
   * Reads an amount such as `"5.25"`, `"5.25 EUR"` or `"525 units"`. It is never rounded, and a JavaScript number is rejected.
   *
   * Ambiguous text throws `InvalidInput`, as `"5"` and `"1.250"` do with two decimals.
   */
  amount(text: string): Amount {
    if (typeof text !== "string") throw new InvalidInput(`an amount must be a string such as "5.25", not a ${typeof text}`);
    return new Amount(this, BigInt(shared().run("read_amount", { asset: this, text }) as string));
  }

  /** Returns an amount that is given in the asset's smallest unit. */
  units(units: bigint): Amount {
    if (typeof units !== "bigint") throw new InvalidInput(`units must be a bigint such as 525n, not a ${typeof units}`);
    return new Amount(this, units);
  }
}

/** An exact amount of one asset. */
export class Amount {
  /** Wraps a number of units without checking it. Prefer {@link Asset.amount} or {@link Asset.units}. */
  constructor(
    /** The asset of which this is an amount. */
    readonly asset: Asset,
    /** The amount in the asset's smallest unit. */
    readonly units: bigint,
  ) {}

  /** The amount as people count it, such as `"5.25"`. */
  get decimal(): string {
    return this.toString().split(" ")[0];
  }

  /** Shows the amount with its symbol and issuer. */
  toString(): string {
    return shared().run("show_amount", { asset: this.asset, units: this.units.toString() }) as string;
  }

  /** Throws `InvalidInput` if the amount is used as a number. JavaScript would otherwise compare amounts as strings. */
  [Symbol.toPrimitive](hint: string): string {
    if (hint === "number") throw new InvalidInput("amounts are not numbers. Compare and calculate with their `units`");
    return this.toString();
  }

  /** Returns the asset's id and the units as text, for `JSON.stringify`. */
  toJSON(): { asset: string; units: string } {
    return { asset: this.asset.id, units: this.units.toString() };
  }
}

export function amountFields(name: string, amount: Amount): Record<string, string> {
  if (!(amount instanceof Amount)) throw new InvalidInput(`${name} must be an amount of an asset, such as eur.amount("5.25")`);
  return { asset: amount.asset.id, [name]: amount.units.toString() };
}

export function bytesFields(name: string, value: string | Uint8Array | undefined): Record<string, string | undefined> {
  return value instanceof Uint8Array ? { [name]: toHex(value) } : { [`${name}_text`]: value };
}

export function assetId(asset: Asset | string): string {
  return asset instanceof Asset ? asset.id : asset;
}

/** Returns a step without its absent fields, and with addresses as text. */
export function makeStep(given: object, known: string[], fields: Record<string, unknown>): StepInput {
  checkNames(given, known);
  const present = Object.entries(fields).filter(([, value]) => value !== undefined);
  return Object.fromEntries(present.map(([name, value]) => [name, ["to", "beneficiary"].includes(name) ? written(value) : addressText(value)])) as unknown as StepInput;
}
