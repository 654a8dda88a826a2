"""Two organisations trade assets that nobody else can see, and each keeps its own appraisal secret.

This follows the scenario of `asset-transfer-private-data` in hyperledger/fabric-samples, and adds the payment.

    quorate devnet --private
    python private_assets.py .quorate/devnet
"""

import sys
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path

from quorate import PrivateRecord, Proof, TransactionFile, api, steps

from parties import Party, Refused, connect, create_collections, find, refusal, require, steps_of


@dataclass(frozen=True)
class Agreement:
    """The message with which a buyer proves its appraisal to the seller. It takes the place of comparing hashes."""

    collection: str
    appraisal: Proof


class Trader:
    """A member's application. Assets are in the shared collection, and appraisals are in the member's own."""

    def __init__(self, party: Party, shared: str, own: str) -> None:
        self.party, self.account = party, party.account
        self.shared, self.own = party.vault.collection(shared), party.vault.collection(own)

    def asset(self, asset_id: str) -> PrivateRecord | None:
        """Returns an asset. The chain lets any member replace a record, so this checks that only owners have done so."""
        history = find(self.shared, {"kind": "asset", "id": asset_id}, current=False)
        for earlier, later in pairwise(history):
            is_valid = earlier.replaced_by == later.commitment and later.writer == earlier.text("owner")
            require(is_valid, "a member that does not own the asset has changed it")
        if not history:
            return None
        require(history[0].writer == history[0].text("owner") and history[-1].current, "the asset's history is invalid")
        return history[-1] if history[-1].text("owner") else None

    def assets_between(self, first: str, end: str) -> list[str]:
        """Returns the ids from `first` up to, but not including, `end`. A vault searches only for equal values."""
        ids = {record.text("id") for record in find(self.shared, {"kind": "asset"})}
        return sorted(one for one in ids if first <= one < end and self.asset(one))

    def appraisal(self, asset_id: str) -> PrivateRecord | None:
        """Returns this member's own appraisal of an asset."""
        return next(iter(find(self.own, {"kind": "appraisal", "id": asset_id})), None)

    def agreement(self, asset_id: str) -> PrivateRecord | None:
        """Returns a buyer's agreement to take over an asset."""
        return next(iter(find(self.shared, {"kind": "agreement", "id": asset_id})), None)

    def _existing(self, asset_id: str) -> PrivateRecord:
        if asset := self.asset(asset_id):
            return asset
        raise Refused("the asset does not exist")

    def _owned(self, asset_id: str) -> tuple[PrivateRecord, PrivateRecord]:
        """Returns an asset of this member, and the member's appraisal of it."""
        asset, appraisal = self._existing(asset_id), self.appraisal(asset_id)
        if asset.text("owner") != self.party.id or appraisal is None:
            raise Refused(f"{self.party.name} does not own the asset")
        return asset, appraisal

    def _appraise(self, asset_id: str, value: int) -> api.StepInput:
        require(value > 0, "the appraised value is not positive")
        return self.party.put(self.own, {"kind": "appraisal", "id": asset_id, "value": str(value)}, self.appraisal(asset_id))

    def create(self, asset_id: str, colour: str, size: int, value: int) -> None:
        """Commits an asset together with its appraisal. An id can be used again only after a purge."""
        require(asset_id and colour and size > 0, "the asset needs an id, a colour and a positive size")
        require(not find(self.shared, {"kind": "asset", "id": asset_id}), "the id is taken")
        fields = {"kind": "asset", "id": asset_id, "colour": colour, "size": str(size), "owner": self.party.id}
        self.account.send([self._appraise(asset_id, value), self.party.put(self.shared, fields)])

    def agree(self, asset_id: str, value: int) -> Agreement:
        """Commits the buyer's appraisal and its wish to buy, and returns the message for the seller."""
        self._existing(asset_id)
        appraisal = self._appraise(asset_id, value)
        wish = {"kind": "agreement", "id": asset_id, "account": self.account.address.hex}
        self.account.send([appraisal, self.party.put(self.shared, wish, self.agreement(asset_id))])
        return Agreement(self.own.id, self.own.disclose(self.own.record_of(appraisal).commitment, "all"))

    def withdraw(self, asset_id: str) -> None:
        """Withdraws this member's agreement, which also voids every offer that rests on it."""
        agreement, appraisal = self.agreement(asset_id), self.appraisal(asset_id)
        if agreement is None or appraisal is None or agreement.writer != self.party.id:
            raise Refused(f"{self.party.name} has not agreed to buy")
        self.account.send([self.party.delete(self.shared, agreement), self.party.delete(self.own, appraisal)])

    def offer(self, asset_id: str, message: Agreement | None) -> TransactionFile:
        """Checks the conditions of a sale, and signs one transaction that delivers the asset and takes the payment."""
        (asset, appraisal), agreement = self._owned(asset_id), self.agreement(asset_id)
        if agreement is None or agreement.writer is None or message is None:
            raise Refused("no buyer has agreed")
        theirs = self.party.verify(message.appraisal, message.collection, agreement.writer)
        require(theirs.fields == appraisal.fields, "the appraisals differ")
        price = self.party.client.native(appraisal.text("value"))
        return self.account.prepare(
            [
                steps.require_private(message.collection, theirs.commitment),
                self.party.put(self.shared, {**(asset.fields or {}), "owner": agreement.writer}, asset),
                self.party.delete(self.shared, agreement),
                self.party.delete(self.own, appraisal),
                steps.transfer(self.account, price, actor=agreement.text("account")),
            ]
        )

    def accept(self, asset_id: str, offer: TransactionFile) -> TransactionFile:
        """Signs the seller's transaction, if it delivers the unchanged asset for the appraised value."""
        asset, appraisal = self._existing(asset_id), self.appraisal(asset_id)
        if appraisal is None:
            raise Refused(f"{self.party.name} has not agreed to buy")
        replacements = [step for step in steps_of(offer) if step.get("replaces") == asset.commitment]
        require(replacements, "the transaction does not deliver the asset")
        delivered = self.shared.record_of(replacements[0])
        is_unchanged = delivered.fields == {**(asset.fields or {}), "owner": self.party.id}
        require(is_unchanged and delivered.writer == asset.text("owner"), "the transaction delivers something else")
        price = self.party.client.native(appraisal.text("value"))
        return self.party.countersign(offer, [steps.transfer(offer.content["account"], price, actor=self.account)])

    def delete(self, asset_id: str) -> None:
        """Takes an asset out of use. Its earlier records stay readable until they are purged."""
        asset, appraisal = self._owned(asset_id)
        ownerless = self.party.put(self.shared, {"kind": "asset", "id": asset_id, "owner": ""}, asset)
        self.account.send([ownerless, self.party.delete(self.own, appraisal)])

    def purge(self, asset_id: str) -> None:
        """Agrees to erase every record about an asset, and erases those for which all members have agreed."""
        erasures = [
            collection.erase(record.commitment)
            for collection in (self.shared, self.own)
            for record in find(collection, {"id": asset_id}, current=False)
        ]
        if ready := [erasure.step for erasure in erasures if erasure.step]:
            self.account.send(ready)


def set_up(first: Party, second: Party) -> tuple[Trader, Trader]:
    """Creates the shared collection and one for each party."""
    shared, *own = create_collections(("assets", [first, second]), ("appraisals", [first]), ("appraisals", [second]))
    return Trader(first, shared, own[0]), Trader(second, shared, own[1])


def main(devnet: Path) -> None:
    """Runs the scenario, and prints each result."""
    with connect(devnet) as parties:
        seller, buyer = set_up(parties[0], parties[1])
        names = {party.id: party.name for party in parties}

        def show(reader: Trader, asset_id: str) -> None:
            asset, appraisal = reader.asset(asset_id), reader.appraisal(asset_id)
            seen = f"{asset.text('colour')}, size {asset.text('size')}, owned by {names[asset.text('owner')]}" if asset else "absent"
            print(f"{reader.party.name} reads {asset_id}: {seen}, own appraisal {appraisal.text('value') if appraisal else 'none'}")

        seller.create("asset1", "green", 20, value=100)
        seller.create("asset2", "blue", 35, value=727)
        print("assets in the range:", *seller.assets_between("asset1", "asset3"))
        with refusal("seller transfers asset1"):
            seller.offer("asset1", None)

        show(buyer, "asset1")
        message = buyer.agree("asset1", value=100)
        agreement = seller.agreement("asset1")
        print("seller reads the agreement of:", agreement and names[agreement.writer or ""])
        receipt = buyer.party.client.submit(buyer.accept("asset1", seller.offer("asset1", message)))
        print("sold for", buyer.party.client.native.units(receipt.movements[0].units))
        show(seller, "asset1")
        show(buyer, "asset1")

        with refusal("buyer deletes asset2"):
            buyer.delete("asset2")
        seller.delete("asset2")
        show(buyer, "asset2")
        buyer.purge("asset2")
        seller.purge("asset2")
        print("erased records in the buyer's vault:", sum(record.state == "erased" for record in buyer.shared.list()))


if __name__ == "__main__":
    main(Path(sys.argv[1] if sys.argv[1:] else ".quorate/devnet"))
