# Generated from _async_private.py by rpc/sdk/build.sh. Do not edit.
"""The vault of your own organisation, and its collections of private records."""

from collections.abc import Iterator, Sequence
from typing import Any, Literal, Protocol, cast

from . import api
from ._driver import Driver
from ._private_records import Erasure, Fields, PrivateRecord, StoredRecord, UnexaminedRecord, fields_json
from ._proofs import Proof
from ._values import Address, AddressLike


class _Sender[R](Protocol):
    """An account that sends transactions."""

    address: Address

    def send(self, steps: Sequence[api.StepInput]) -> R: ...


class Vault:
    """The vault of one node of your own organisation. Get one from `Client.vault`. Its calls never fail over."""

    def __init__(self, driver: Driver, settings: dict[str, Any]) -> None:
        self._driver, self._settings = driver, settings

    def __repr__(self) -> str:
        return f"{type(self).__name__}({self._settings['url']!r})"

    def _run(self, operation: str, arguments: dict[str, Any]) -> Any:
        return self._driver.run(operation, {"vault": self._settings, **arguments})

    def collection(self, collection_id: str) -> Collection:
        """Returns the collection with this id. It sends no request."""
        return Collection(self, collection_id, 0)

    def status(self) -> api.PrivateStatusView:
        """Returns the state of this vault and of the other members' vaults, for all collections that the token names."""
        return cast("api.PrivateStatusView", self._run("private_vault_status", {}))


class Collection:
    """A collection as your own vault serves it. Its calls about records see every transaction whose receipt the client has returned."""

    def __init__(self, vault: Vault, collection_id: str, min_height: int) -> None:
        self._vault, self._min_height = vault, min_height
        #: The collection's id.
        self.id: str = collection_id

    def __repr__(self) -> str:
        return f"{type(self).__name__}({self.id!r})"

    def _run(self, operation: str, **arguments: Any) -> Any:
        return self._vault._run(operation, {"collection": self.id, "min_height": self._min_height, **arguments})

    def with_min_height(self, height: int) -> Collection:
        """Returns a handle whose calls wait until the vault has applied this height. Use it to see another process's write."""
        return Collection(self._vault, self.id, height)

    def put(self, fields: Fields, *, actor: AddressLike, replaces: str | None = None, until_ms: int | None = None) -> StoredRecord:
        """Stores a record in enough members' vaults, and returns its commitment and the step with which `actor` commits it.

        Nothing reaches the chain, so it is safe to repeat the call, which gives another commitment. The step fails unless
        the record that it `replaces` is still current. `until_ms` is the step's deadline, by default an hour from now.
        """
        return StoredRecord(**self._run("private_put", fields=fields_json(fields), actor=actor, replaces=replaces, until_ms=until_ms))

    def write[R](self, account: _Sender[R], fields: Fields, *, replaces: str | None = None) -> tuple[str, R]:
        """Stores a record and commits it in a transaction of its own, which an `Account` sends. Returns its commitment and the `Receipt`.

        Each call creates another record. To commit a record exactly once in spite of crashes, store the step that `put`
        returns, and send it with an idempotency key.

        Raises the errors of `Account.send` once the record is stored. If `put` fails, nothing reaches the chain.
        """
        stored = self.put(fields, actor=account.address, replaces=replaces)
        return stored.commitment, account.send([stored.step])

    def get(self, commitment: str) -> PrivateRecord:
        """Returns a record's state, and its fields if it is pending or available. A missing record has the state `unknown`."""
        return PrivateRecord.from_json(self._run("private_get", commitment=commitment))

    def record_of(self, step: api.StepInput | api.Step) -> PrivateRecord:
        """Returns the record that a step commits, with its fields. Check them before you sign another member's transaction.

        Raises `InvalidInput` if the step commits no record to this collection, and `NotFound` if your vault lacks the fields.
        """
        return PrivateRecord.from_json(self._run("private_record_of", step=step))

    def list(self, *, current: bool = False, after: int = 0) -> Iterator[PrivateRecord]:
        """Yields the committed records after the one with the number `after`. `current` omits replaced, erased and expired ones."""
        for record in self._items(None, current, after):
            # Without search terms, the vault returns every record, with or without its fields.
            yield cast("PrivateRecord", record)

    def search(self, matching: Fields, *, current: bool = False, after: int = 0) -> Iterator[PrivateRecord | UnexaminedRecord]:
        """Yields the records whose fields have all these values, and those that the vault cannot examine, as `list` does."""
        return self._items(fields_json(matching), current, after)

    def _items(self, matching: dict[str, Any] | None, current: bool, after: int | None) -> Iterator[PrivateRecord | UnexaminedRecord]:
        while after is not None:
            page = self._run("private_page", matching=matching, current=current, after=after)
            for item in page["items"]:
                yield PrivateRecord.from_json(item["record"]) if "record" in item else UnexaminedRecord(**item["unexamined"])
            after = page["next"]

    def erase(self, commitment: str) -> Erasure:
        """Gives your organisation's consent to erase a record, which cannot be withdrawn. Send the result's `step` if it has one."""
        return Erasure(**self._run("private_erase", commitment=commitment))

    def disclose(self, commitment: str, fields: Sequence[str] | Literal["all"], *, receipts: bool = False) -> Proof:
        """Returns a proof of the named fields of a committed record, for `Proof.verify_disclosure`. It hides the other fields.

        With `receipts`, it also proves the committing transaction, and so reveals that transaction's other steps.
        """
        return Proof((self._run("private_disclose", commitment=commitment, fields=fields, receipts=receipts)).encode())

    def status(self) -> api.CollectionStatus:
        """Returns the collection's state in your vault and in those of the other members."""
        return cast("api.CollectionStatus", self._run("private_status"))
