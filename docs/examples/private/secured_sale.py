"""An asset has a public owner and description, but secret properties. It is sold once both parties name the same price.

This follows the scenario of `asset-transfer-secured-agreement` in hyperledger/fabric-samples, and adds the payment. The
parties share no collection. They prove records to each other with disclosures.

    quorate devnet --private
    python secured_sale.py .quorate/devnet
"""

import sys
from dataclasses import dataclass
from pathlib import Path

from quorate import Address, PrivateRecord, Proof, QuorateError, TransactionFile, api, steps

from parties import Party, Refused, connect, create_collections, find, refusal, require, steps_of


@dataclass(frozen=True)
class Asset:
    """The public name of an asset. Its `id` is the commitment of its original properties, so these can never change."""

    id: str
    #: The collection of the original properties, and the organisation that wrote them.
    collection: str
    creator: str
    #: The namespace of the data entry that holds the description. The entry's owner owns the asset.
    namespace: Address


@dataclass(frozen=True)
class Bid:
    """The message with which a buyer proves its price and its copy of the properties to the seller."""

    organisation: str
    account: Address
    collection: str
    price: Proof
    properties: Proof
    #: The step that replaces the bid with a receipt. It works only in a transaction that the buyer signs.
    receipt: api.StepInput


class Dealer:
    """An organisation's application, with a collection that only this organisation can read."""

    def __init__(self, party: Party, collection: str) -> None:
        self.party, self.account, self.client = party, party.account, party.client
        self.own = party.vault.collection(collection)

    def create(self, description: str, colour: str, size: int) -> Asset:
        """Commits the secret properties and the public description in one transaction."""
        stored = self.own.put({"kind": "original", "colour": colour, "size": str(size)}, actor=self.account)
        self.account.send([stored.step, steps.put_data(self.account, stored.commitment, description)])
        return Asset(stored.commitment, self.own.id, self.party.id, self.account.address)

    def read(self, asset: Asset) -> tuple[Address, str]:
        """Returns an asset's owner and description, which everybody can read."""
        entry = self.client.api.data(asset.namespace, asset.id.encode().hex())
        return Address(entry["owner"]), bytes.fromhex(entry["value"]).decode()

    def describe(self, asset: Asset, description: str) -> None:
        """Changes the description. The chain itself refuses everybody but the owner."""
        try:
            self.account.send([steps.put_data(asset.namespace, asset.id, description)])
        except QuorateError as error:
            require(error.reason != "not_data_owner", f"{self.party.name} does not own the asset")
            raise

    def _find(self, asset: Asset, kind: str) -> PrivateRecord | None:
        return next(iter(find(self.own, {"kind": kind, "asset": asset.id})), None)

    def record(self, asset: Asset, kind: str) -> PrivateRecord:
        """Returns this party's `ask`, `bid`, `receipt` or `copy` of the properties."""
        if record := self._find(asset, kind):
            return record
        raise Refused(f"{self.party.name} has no {kind}")

    def properties(self, asset: Asset) -> PrivateRecord:
        """Returns the original properties if this party still has them, or else its copy."""
        original = self.own.get(asset.id)
        if properties := original if original.current else self._find(asset, "copy"):
            return properties
        raise Refused(f"{self.party.name} does not have the properties")

    def prove_properties(self, asset: Asset) -> Proof:
        """Returns the disclosure of the original properties, for a buyer."""
        properties = self.properties(asset)
        return self.own.disclose(asset.id, "all") if properties.commitment == asset.id else Proof(properties.bytes("origin"))

    def verify_properties(self, asset: Asset, proof: Proof, colour: str, size: int) -> None:
        """Checks that the asset has had these properties since its creation."""
        original = self.party.verify(proof, asset.collection, asset.creator)
        require(original.commitment == asset.id, "the properties are those of another asset")
        require((original.text("colour"), original.text("size")) == (colour, str(size)), "the properties differ")

    def _require_owner(self, asset: Asset) -> None:
        require(self.read(asset)[0] == self.account.address, f"{self.party.name} does not own the asset")

    def _price(self, asset: Asset, kind: str, price: int, trade: str) -> api.StepInput:
        fields = {"kind": kind, "asset": asset.id, "price": str(price), "trade": trade}
        return self.party.put(self.own, fields, self._find(asset, kind))

    def _receipt(self, price: PrivateRecord) -> api.StepInput:
        """Returns the step that replaces an ask or a bid with a receipt. It fails if that price has changed since."""
        return self.party.put(self.own, {**(price.fields or {}), "kind": "receipt"}, price)

    def ask(self, asset: Asset, price: int, trade: str) -> None:
        """Commits the owner's secret price."""
        self._require_owner(asset)
        self.account.send([self._price(asset, "ask", price, trade)])

    def bid(self, asset: Asset, price: int, trade: str, origin: Proof) -> Bid:
        """Commits the buyer's secret price and its copy of the properties, and returns the message for the seller."""
        original = self.party.verify(origin, asset.collection, asset.creator)
        require(original.commitment == asset.id, "the properties are those of another asset")
        fields = {**(original.fields or {}), "kind": "copy", "asset": asset.id, "origin": origin.content}
        self.account.send([self.party.put(self.own, fields, self._find(asset, "copy")), self._price(asset, "bid", price, trade)])
        bid = self.record(asset, "bid")
        properties = self.own.disclose(self.record(asset, "copy").commitment, ["asset", "colour", "size"])
        proof = self.own.disclose(bid.commitment, "all")
        return Bid(self.party.id, self.account.address, self.own.id, proof, properties, self._receipt(bid))

    def offer(self, asset: Asset, bid: Bid) -> TransactionFile:
        """Checks the conditions of a sale, and signs one transaction that delivers the asset and takes the payment."""
        self._require_owner(asset)
        properties, ask = self.properties(asset), self.record(asset, "ask")
        copy, price = (self.party.verify(proof, bid.collection, bid.organisation) for proof in (bid.properties, bid.price))
        expected = {"asset": asset.id, "colour": properties.text("colour"), "size": properties.text("size")}
        require(copy.fields == expected, "the properties differ")
        require(price.fields == {**(ask.fields or {}), "kind": "bid"}, "the prices differ")
        require(bid.receipt["type"] == "put_private" and bid.receipt.get("actor") == bid.account.hex, "the bid's step is no receipt")
        return self.account.prepare(
            [
                steps.require_private(bid.collection, price.commitment),
                steps.transfer_data(asset.namespace, asset.id, bid.account),
                self.party.delete(self.own, properties),
                self._receipt(ask),
                bid.receipt,
                steps.transfer(self.account, self.client.native(ask.text("price")), actor=bid.account),
            ]
        )

    def accept(self, asset: Asset, bid: Bid, offer: TransactionFile) -> TransactionFile:
        """Signs the seller's transaction, if it delivers the asset for the price of this party's bid."""
        delivery = {"type": "transfer_data", "namespace": asset.namespace.hex, "key": asset.id.encode().hex(), "to": self.account.address.hex}
        require(any(step == delivery for step in steps_of(offer)), "the transaction does not deliver the asset")
        price = self.client.native(self.record(asset, "bid").text("price"))
        return self.party.countersign(offer, [bid.receipt, steps.transfer(offer.content["account"], price, actor=self.account)])


def set_up(first: Party, second: Party) -> tuple[Dealer, Dealer]:
    """Creates a collection for each party."""
    own = create_collections(("dealings", [first]), ("dealings", [second]))
    return Dealer(first, own[0]), Dealer(second, own[1])


def show_public(asset: Asset, *dealers: Dealer) -> None:
    """Prints the owner and the description, which all dealers must see alike."""
    [(owner, description)] = {dealer.read(asset) for dealer in dealers}
    print(f"both read: owned by {next(one.party.name for one in dealers if one.account.address == owner)}, {description}")


def show_private(dealer: Dealer, asset: Asset, kind: str) -> None:
    """Prints a dealer's properties of the asset, or the price in one of its records."""
    if kind == "properties":
        properties = dealer.properties(asset)
        print(f"{dealer.party.name} reads the properties: {properties.text('colour')}, size {properties.text('size')}")
    else:
        print(f"{dealer.party.name} reads its {kind}: {dealer.record(asset, kind).text('price')}")


def main(devnet: Path) -> None:
    """Runs the scenario, and prints each result."""
    with connect(devnet) as parties:
        seller, buyer = set_up(parties[0], parties[1])
        asset = seller.create("not for sale", "blue", 35)
        show_public(asset, seller, buyer)
        show_private(seller, asset, "properties")
        with refusal("buyer reads the properties"):
            buyer.properties(asset)
        seller.describe(asset, "for sale")
        with refusal("buyer changes the description"):
            buyer.describe(asset, "worthless")
        show_public(asset, seller, buyer)

        seller.ask(asset, 110, trade="T-1")
        origin = seller.prove_properties(asset)
        buyer.verify_properties(asset, origin, "blue", 35)
        print("buyer has verified the properties")
        bid = buyer.bid(asset, 100, "T-1", origin)
        show_private(seller, asset, "ask")
        with refusal("buyer reads an ask"):
            buyer.record(asset, "ask")
        with refusal("seller reads a bid"):
            seller.record(asset, "bid")
        show_private(buyer, asset, "bid")
        with refusal("seller transfers at 110"):
            seller.offer(asset, bid)

        seller.ask(asset, 100, trade="T-1")
        show_private(seller, asset, "ask")
        with refusal("buyer transfers"):
            buyer.offer(asset, bid)
        receipt = buyer.client.submit(buyer.accept(asset, bid, seller.offer(asset, bid)))
        print("sold for", buyer.client.native.units(receipt.movements[0].units))
        show_public(asset, seller, buyer)
        show_private(buyer, asset, "properties")
        with refusal("seller reads the properties"):
            seller.properties(asset)
        show_private(seller, asset, "receipt")
        show_private(buyer, asset, "receipt")
        buyer.describe(asset, "not for sale")
        show_public(asset, seller, buyer)


if __name__ == "__main__":
    main(Path(sys.argv[1] if sys.argv[1:] else ".quorate/devnet"))
