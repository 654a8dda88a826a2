"""Addresses, assets and exact amounts, and their conversion into the fields of steps."""

from dataclasses import dataclass
from decimal import Decimal
from typing import Any, Protocol, cast

from . import api
from ._core import shared
from ._signatures import KeyKind
from .errors import InvalidInput


class HasAddress(Protocol):
    """An address, an account or a signer."""

    @property
    def address(self) -> Address:
        """The address."""


#: An address in any form, or an account or a signer that has one.
AddressLike = HasAddress | str


class Address:
    """An account's address. It is parsed from hex, `quorate1…` or a wallet's `0x…`, and displayed as `quorate1…`."""

    __slots__ = ("_bech32m", "evm", "has_checksum", "hex", "kind")

    def __init__(self, address: AddressLike) -> None:
        """Parses an address, or raises `InvalidInput`."""
        forms = shared().run("address", address=written(address))
        #: The form in which the API returns addresses.
        self.hex: str = forms["hex"]
        #: The Ethereum address under which contracts see the account.
        self.evm: str = forms["evm"]
        #: The kind of the key with which the account was created.
        self.kind: KeyKind = forms["kind"]
        #: Whether the address came from a key, or was written in a form that reveals typing errors.
        self.has_checksum: bool = forms["has_checksum"]
        self._bech32m: str = forms["bech32m"]

    @property
    def address(self) -> Address:
        """The address itself."""
        return self

    def __str__(self) -> str:
        return self._bech32m

    def __repr__(self) -> str:
        return f"Address({self._bech32m!r})"

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Address) and other.hex == self.hex

    def __hash__(self) -> int:
        return hash(self.hex)


def written(value: AddressLike) -> AddressLike:
    """Returns an address as text that has a checksum only if the original had one."""
    address = getattr(value, "address", None)
    if not isinstance(address, Address):
        return value
    return str(address) if address.has_checksum else address.hex


@dataclass(frozen=True)
class Asset:
    """An asset. Call it to make an amount, as in `eur("5.25")`."""

    #: The asset's id, in hexadecimal.
    id: str
    #: Different issuers can use the same symbol, so compare assets and not symbols.
    symbol: str
    #: The account that created the asset, or `None` for the native asset.
    issuer: Address | None
    #: The number of decimal places. With 2, an amount of 5.25 has 525 units.
    decimals: int

    @staticmethod
    def from_json(asset: dict[str, Any]) -> Asset:
        """Converts an asset as the API returns it."""
        return Asset(asset["id"], asset["symbol"], asset["issuer"] and Address(asset["issuer"]), asset["decimals"])

    def __call__(self, value: str | Decimal | int) -> Amount:
        """Returns an exact amount, such as `eur("5.25")`, `eur("5.25 EUR")` or `eur("525 units")`. A float is rejected.

        A number counts whole coins, so `eur(5)` is five euros. Ambiguous text raises `InvalidInput`, as `"5"` and `"1.250"` do
        with two decimals.
        """
        number = Decimal(value) if isinstance(value, int) and not isinstance(value, bool) else value
        if isinstance(number, Decimal) and number.is_finite() and abs(number.adjusted()) < 100:
            # With a point and without further zeros, the text is not ambiguous.
            whole, _, fraction = format(number, "f").partition(".")
            number = f"{whole}.{fraction.rstrip('0') or '0'}"
        if not isinstance(number, str):
            raise InvalidInput(f'{value!r} is not an exact amount. Pass a string such as "5.25", a Decimal or an int')
        return Amount(self, int(shared().run("read_amount", asset=vars(self), text=number)))

    def units(self, units: int) -> Amount:
        """Returns an amount that is given in the asset's smallest unit."""
        return Amount(self, units)


@dataclass(frozen=True)
class Amount:
    """An exact amount of one asset."""

    #: The asset of which this is an amount.
    asset: Asset
    #: The amount in the asset's smallest unit.
    units: int

    @property
    def decimal(self) -> Decimal:
        """The amount as people count it."""
        return Decimal(f"{self.units}e-{self.asset.decimals}")

    def __str__(self) -> str:
        return cast("str", shared().run("show_amount", asset=vars(self.asset), units=str(self.units)))

    def __format__(self, specification: str) -> str:
        if specification.lstrip("<>^0123456789"):
            raise TypeError("an amount can only be aligned. To format its number, use amount.decimal")
        return format(str(self), specification)


def amount_fields(name: str, amount: Amount) -> dict[str, str]:
    """Returns the fields of a step that hold an amount and its asset."""
    if not isinstance(amount, Amount):
        raise InvalidInput(f'{name} must be an amount of an asset, such as eur("5.25") or client.native("5")')
    return {"asset": amount.asset.id, name: str(amount.units)}


def bytes_fields(name: str, value: str | bytes | None) -> dict[str, str | None]:
    """Returns the field of a step that holds text or bytes."""
    if not isinstance(value, (str, bytes, bytearray, type(None))):
        raise InvalidInput(f"{name} must be text or bytes, not {value!r}")
    return {name: value.hex()} if isinstance(value, (bytes, bytearray)) else {f"{name}_text": value}


def asset_id(asset: Asset | str) -> str:
    """Returns the id of an asset."""
    return asset.id if isinstance(asset, Asset) else asset


def units_text(units: int | None) -> str | None:
    """Returns a number of units as the API writes it."""
    return None if units is None else str(units)


def make_step(fields: dict[str, Any]) -> api.StepInput:
    """Returns a step without its absent fields, and with addresses as text."""
    given = {name: written(value) if name in ("to", "beneficiary") else value for name, value in fields.items() if value is not None}
    return cast("api.StepInput", {name: value.address.hex if hasattr(value, "address") else value for name, value in given.items()})
