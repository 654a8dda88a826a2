"""The organisations of `quorate devnet --private`, and the helpers that both samples use."""

import json
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import cast

from quorate import (
    Account,
    Client,
    Collection,
    DisclosedRecord,
    Fields,
    PrivateRecord,
    Proof,
    Signer,
    TransactionFile,
    Vault,
    api,
    encoding,
    steps,
)

HOUR_MS = 3_600_000


class Refused(Exception):
    """A member's application refuses an action that breaks the rules of the business."""


@dataclass(frozen=True)
class Party:
    """One organisation's application. It reaches only its own vault."""

    name: str
    #: The organisation's id.
    id: str
    client: Client
    genesis: Path
    signer: Signer
    account: Account
    vault: Vault
    #: The identity key, which only the set-up needs. Keep it offline in production.
    identity: Signer

    def put(self, collection: Collection, fields: Fields, replaces: PrivateRecord | None = None) -> api.StepInput:
        """Stores a record, and returns the step with which only this party's account can commit it."""
        return collection.put(fields, actor=self.account, replaces=replaces.commitment if replaces else None).step

    def delete(self, collection: Collection, record: PrivateRecord) -> api.StepInput:
        """Returns the step that replaces a record with a marker, so that it is no longer current.

        A sale uses this and not an erasure, because any account could take an erasure's step and send it without paying.
        """
        return self.put(collection, {"kind": "deleted"}, record)

    def verify(self, proof: Proof, collection: str, writer: str) -> DisclosedRecord:
        """Verifies another party's disclosure of one record, without asking any node."""
        [record] = proof.verify_disclosure(self.genesis, collection=collection).records
        require(record.entry["writer"] == writer, "another organisation wrote the disclosed record")
        return record

    def countersign(self, file: TransactionFile, own_steps: Sequence[api.StepInput]) -> TransactionFile:
        """Signs another party's transaction, provided that it does nothing else for this party than `own_steps`."""
        me = self.account.address.hex
        require(me not in (file.content["account"], file.content["sponsor"]), "the transaction uses this party's quota")
        mine = [encoding.encode_step(step) for step in steps_of(file) if step.get("actor") == me]
        require(mine == [encoding.encode_step(step) for step in own_steps], "the payment is not the agreed one")
        return file.sign(self.signer)


@contextmanager
def connect(devnet: Path) -> Iterator[list[Party]]:
    """Yields the devnet's three organisations.

    They share one client for public data, so each sees the others' transactions at once. Separate processes would pass the
    height of a receipt to `Collection.with_min_height`.
    """
    organisations = json.loads((devnet / "devnet.json").read_text())["private"]["organisations"]
    genesis = devnet / "genesis.json"
    with Client([one["rpc"] for one in organisations], genesis=genesis) as client:
        parties = []
        for one in organisations:
            signer = Signer.from_file(devnet / one["key_file"])
            identity = Signer.from_file(devnet / one["identity_file"], identity=True)
            vault = client.vault(one["rpc"], token=(devnet / one["token_file"]).read_text())
            parties.append(Party(one["name"], one["id"], client, genesis, signer, client.account(signer), vault, identity))
        yield parties


def create_collections(*groups: tuple[str, Sequence[Party]]) -> list[str]:
    """Creates a collection for each name and group of members in one transaction, and returns their ids."""
    ids, creations = [], []
    for name, members in groups:
        terms: api.CollectionTerms = {
            "name": name,
            "version": 1,
            "members": [{"organisation": member.id, "writes": True, "since_ms": 0} for member in members],
            "copies": len(members),
            "erasers": len(members),
            "lifetime_ms": 0,
            "until_ms": time.time_ns() // 1_000_000 + HOUR_MS,
        }
        signed = [member.client.sign_terms(terms, member.identity) for member in members]
        ids.append(signed[0][0])
        creations.append(steps.set_collection(ids[-1], terms, [signature for _, signature in signed]))
    groups[0][1][0].account.send(creations)
    return ids


def find(collection: Collection, matching: Fields, *, current: bool = True) -> list[PrivateRecord]:
    """Returns the matching records, oldest first. It refuses to give an answer that a missing record could change."""
    records = []
    for record in collection.search(matching, current=current):
        if isinstance(record, PrivateRecord):
            records.append(record)
        else:
            require(record.state in ("erased", "expired"), f"the vault cannot examine record {record.number}")
    return records


def steps_of(file: TransactionFile) -> list[api.StepInput]:
    """Returns the steps of a transaction file."""
    return cast("list[api.StepInput]", file.content["instructions"])


def require(condition: object, cause: str) -> None:
    """Raises `Refused` unless the condition is true."""
    if not condition:
        raise Refused(cause)


@contextmanager
def refusal(action: str) -> Iterator[None]:
    """Prints why an action is refused, and fails if it succeeds."""
    try:
        yield
    except Refused as error:
        print(f"{action}: refused, because {error}")
    else:
        raise RuntimeError(f"{action}: succeeded, but should have been refused")
