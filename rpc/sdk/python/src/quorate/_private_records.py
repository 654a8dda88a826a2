"""The values that private calls take and return. No `repr` and no error shows a field's name or value."""

import base64
import builtins
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from . import api
from .errors import InvalidInput, NotFound

#: The fields of a record by name. Text is stored as UTF-8.
Fields = Mapping[str, str | bytes]


def fields_json(fields: Fields) -> dict[str, Any]:
    """Returns fields in the form of the API."""
    if not isinstance(fields, Mapping) or not all(isinstance(name, str) for name in fields):
        raise InvalidInput("the fields must be a dict whose keys are text")
    if not all(isinstance(value, (str, bytes, bytearray, memoryview)) for value in fields.values()):
        raise InvalidInput("a field's value must be text or bytes. Convert a number with str()")
    return {name: value if isinstance(value, str) else {"base64": base64.b64encode(value).decode()} for name, value in fields.items()}


def fields_from_json(fields: dict[str, Any] | None) -> dict[str, str | bytes] | None:
    """Converts fields from the form of the API."""
    if fields is None:
        return None
    return {name: value if isinstance(value, str) else base64.b64decode(value["base64"]) for name, value in fields.items()}


@dataclass(frozen=True)
class RecordFields:
    """A record's commitment with the fields that are known."""

    #: The salted hash that identifies the record on the chain, in hexadecimal.
    commitment: str
    #: The fields, or `None`. The type of a value is not stored, so it is `str` whenever it is printable UTF-8.
    fields: dict[str, str | builtins.bytes] | None = field(repr=False)

    def bytes(self, name: str) -> builtins.bytes:
        """Returns the bytes of a field, or raises `NotFound`."""
        if self.fields is None or name not in self.fields:
            cause = "are not available" if self.fields is None else "do not include the requested one"
            raise NotFound(f"the fields of the record {self.commitment} {cause}")
        value = self.fields[name]
        return value.encode() if isinstance(value, str) else value

    def text(self, name: str) -> str:
        """Returns the text of a field. Raises `NotFound` if it is missing, and `InvalidInput` if it is not UTF-8."""
        value = self.bytes(name)
        # A `UnicodeDecodeError` would carry the value.
        text = value.decode(errors="replace")
        if text.encode() != value:
            raise InvalidInput(f"the requested field of the record {self.commitment} is not UTF-8. Use bytes()")
        return text


@dataclass(frozen=True)
class PrivateRecord(RecordFields):
    """A private record as your vault knows it. It has fields if its state is `pending` or `available`."""

    #: The record's state in your vault.
    state: api.RecordState
    #: Whether the record is committed, and neither replaced, erased nor expired.
    current: bool
    #: The id of the organisation that wrote the record.
    writer: str | None
    #: The position of a committed record in its collection, starting at 1.
    number: int | None
    #: The time of the block that committed the record, in Unix milliseconds.
    time_ms: int | None
    #: The block time from which the record is expired, in Unix milliseconds.
    expiry_ms: int | None
    #: The commitment of the record that replaced this one.
    replaced_by: str | None
    #: The conditions under which a pending record can be committed.
    pending: api.PendingRecord | None
    #: The members whose consent to erase the record your vault has received.
    erasure_signers: list[str]

    @staticmethod
    def from_json(record: dict[str, Any]) -> PrivateRecord:
        """Converts a response of `private_get`."""
        names = ("commitment", "state", "current", "writer", "number", "time_ms", "expiry_ms", "replaced_by", "pending")
        plain: dict[str, Any] = {name: record.get(name) for name in names}
        return PrivateRecord(**plain, fields=fields_from_json(record.get("fields")), erasure_signers=record.get("erasure_signers", []))


@dataclass(frozen=True)
class UnexaminedRecord:
    """A committed record whose fields your vault cannot read, and that may therefore match a search."""

    #: The position of the record in its collection, starting at 1.
    number: int
    #: The salted hash that identifies the record on the chain, in hexadecimal.
    commitment: str
    #: The reason why the vault cannot read the fields.
    state: api.RecordState


@dataclass(frozen=True)
class StoredRecord:
    """A record that enough members have stored, but that is not committed yet."""

    #: The salted hash that identifies the record on the chain, in hexadecimal.
    commitment: str
    #: The step that commits the record. Only the account that was named when the record was written can use it.
    step: api.StepInput


@dataclass(frozen=True)
class Erasure:
    """The progress of a record's erasure."""

    #: Whether the chain has already erased the record.
    erased: bool
    #: The members that have agreed so far.
    signers: list[str]
    #: The number of members that must agree.
    needed: int
    #: The members that could not be told.
    silent: list[api.SilentMember]
    #: The step that erases the record, once enough members have agreed. Any account can send it.
    step: api.StepInput | None = None
    #: Whether the call has deleted your vault's own copy, because your organisation was removed from the collection.
    deleted: bool = False


@dataclass(frozen=True)
class DisclosedRecord(RecordFields):
    """A record in a verified disclosure. It has the proven fields, or none if the record is withheld."""

    #: The public facts about the record, such as its `writer`, its `time_ms` and whether it is `current`.
    entry: api.RecordView
    #: The number of fields that stay hidden, or `None` if the record is withheld.
    hidden: int | None
    #: The `id`, `height`, `actor` and storage `receipts` of the committing transaction, if the file proves it.
    transaction: dict[str, Any] | None

    @staticmethod
    def from_json(record: dict[str, Any]) -> DisclosedRecord:
        """Converts a result of the core."""
        fields = fields_from_json({one["name"]: one["value"] for one in record["fields"]} or None)
        return DisclosedRecord(record["entry"]["commitment"], fields, record["entry"], record["hidden"], record["transaction"])


@dataclass(frozen=True)
class Disclosure:
    """The verified content of a disclosure file."""

    #: The records, newest first.
    records: list[DisclosedRecord]
    #: Whether `records` lists every record that the collection had at `height`.
    complete: bool
    #: The height of the block whose state is proven.
    height: int
    #: The time of the block at `height`, in Unix milliseconds.
    timestamp_ms: int

    @staticmethod
    def from_json(disclosed: dict[str, Any]) -> Disclosure:
        """Converts a result of the core."""
        return Disclosure(**{**disclosed, "records": [DisclosedRecord.from_json(record) for record in disclosed["records"]]})
