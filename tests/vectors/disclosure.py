"""Verifies a disclosure file by the eight steps in docs/reference/formats.md. It shares no code with the node."""

import base64
import functools
import json
from itertools import pairwise

import formats
import private_formats as private
import rules
from blake3 import blake3
from codec import Bytes, Refused, decode
from private_formats import NONE, Json


def require(condition: object, failure: str) -> None:
    """Raises Refused unless the condition holds."""
    if not condition:
        raise Refused(failure)


def only_members(value: Json, names: str) -> None:
    """Rejects an object that has other members than these."""
    require(value.keys() <= set(names.split()), "an unknown member")


def chain_id(genesis: Json) -> bytes:
    """Returns the hash of a genesis document that is not a successor's."""
    defaults = {"name": None, "organisation": None, "roles": ["member"], "keys": [], "threshold": 1}
    document = {**genesis, "accounts": [{**defaults, **account} for account in genesis["accounts"]]}
    contracts = document.pop("contracts", None)
    protocol_version = document.pop("protocol_version", None)
    data = formats.GENESIS.write(document)
    if genesis["version"] == 6:
        # The protocol version follows the four bytes of the document's version.
        data = data[:4] + formats.U16.write(protocol_version) + data[4:]
    if genesis["version"] >= 5:
        mode = ("off", "deployers", "open").index(contracts["mode"])
        data += bytes([mode]) + formats.U64.write(contracts["evm_chain_id"])
    return bytes(rules.tagged("Genesis", data))


@functools.cache
def is_certified(block: str, validators: str, chain: bytes) -> bool:
    """Verifies a certified header. The arguments are JSON, so that each signature is checked only once."""
    parsed = json.loads(block)
    return bool(rules.certified_header_holds(parsed, parsed["header"]["epoch"], json.loads(validators), chain))


class Epochs:
    """The validator sets that follow from a genesis document and the ends of epochs (steps 1 and 2)."""

    def __init__(self, genesis: Json, light: list[Json]) -> None:
        self.chain = chain_id(genesis)
        self.sets = [[card["validator"] for card in genesis["members"]]]
        self.ends: list[int] = []
        for end in light:
            last = end["last"]
            require(last["header"]["epoch"] == len(self.ends), "the ends of epochs are out of order")
            self.verify(last)
            known, named = (rules.tagged("ValidatorSet", formats.VALIDATOR_SET.write(one)) for one in (self.sets[-1], end["validators"]))
            require(named != known and named.hex() == last["result"]["next_set_hash"], "a wrong validator set")
            self.sets.append(end["validators"])
            self.ends.append(last["header"]["height"])

    def verify(self, block: Json) -> None:
        """Verifies a certified header."""
        epoch = block["header"]["epoch"]
        require(0 <= epoch < len(self.sets), "an unknown epoch")
        require(is_certified(json.dumps(block), json.dumps(self.sets[epoch]), self.chain), "an invalid certificate")
        require(epoch == 0 or block["header"]["height"] > self.ends[epoch - 1], "a block before its epoch")
        require(epoch == len(self.ends) or block["commit"]["height"] <= self.ends[epoch], "a block after its epoch")


class State:
    """The verified entries of a state proof (step 2)."""

    def __init__(self, proof: Json, epochs: Epochs) -> None:
        epochs.verify(proof["block"])
        require("state" in proof["content"], "not a state proof")
        self.header = proof["block"]["header"]
        self.entries: dict[bytes, bytes] = {}
        root = bytes.fromhex(proof["block"]["result"]["state_root"])
        for entry in proof["content"]["state"]:
            require(entry["value"] is not None, "an entry does not exist")
            key, value = bytes.fromhex(entry["key"]), bytes.fromhex(entry["value"])
            key_hash, value_hash = rules.state_pair(key, value)
            path = decode(formats.STATE_PROOF, bytes.fromhex(entry["path"]))
            require(rules.state_proof_shows(path, root, key_hash) == value_hash, "a wrong state entry")
            self.entries[key] = value

    def get(self, **key: str) -> Json:
        """Returns the value of an entry that the proof must cover."""
        encoded = private.STATE_KEY.write(key)
        require(encoded in self.entries, "the proof lacks an entry")
        return decode(private.STATE_VALUE, self.entries[encoded])

    def record(self, collection: str, commitment: str) -> Json:
        """Returns a record's entry in the form of the API."""
        entry = self.get(type="record", collection=collection, commitment=commitment)
        expired = 0 < entry["expiry_ms"] <= self.header["timestamp_ms"]
        return {
            "collection": collection,
            "commitment": commitment,
            **{name: entry[name] for name in ("number", "writer", "time_ms", "erased")},
            **{name: None if entry[name] in (NONE, 0) else entry[name] for name in ("previous", "expiry_ms", "replaced_by")},
            "expired": expired,
            "current": entry["replaced_by"] == NONE and not entry["erased"] and not expired,
        }

    def page(self, collection: str, start: str | None, limit: int) -> tuple[list[Json], str | None]:
        """Returns up to `limit` records from `start` backwards, and the commitment that follows them."""
        records: list[Json] = []
        while start and len(records) < limit:
            records.append(self.record(collection, start))
            start = records[-1]["previous"]
        return records, start


def withheld(entry: Json, state: State) -> Json:
    """Returns the result for a record of which no field is disclosed."""
    return {"entry": entry, "height": state.header["height"], "fields": [], "hidden": None, "transaction": None}


def list_collection(file: Json, state: State, epochs: Epochs) -> tuple[Json, list[Json]]:
    """Returns the first page in the form of the API, and all records (step 3)."""
    collection = file["params"]["collection"]
    head = state.get(type="head", collection=collection)
    last = None if head["last"] == NONE else head["last"]
    require(file["params"].get("from") in (None, last), "the list does not start at the head")
    entries, following = state.page(collection, last, file["params"].get("limit") or 100)
    first = {"collection": collection, "count": head["count"], "records": entries, "next": following}
    records = [withheld(entry, state) for entry in entries]
    for proof in file["disclosure"].get("pages", []):
        page = State(proof, epochs)
        require(page.header["height"] >= state.header["height"], "a page is older than the head")
        page.get(type="head", collection=collection)
        entries, following = page.page(collection, following, len(page.entries) - 1)
        require(entries, "a page adds no record")
        records += [withheld(entry, page) for entry in entries]
    require(following is None and len(records) == head["count"], "the list is incomplete")
    return first, records


def check_fields(opened: Json, entry: Json) -> None:
    """Checks that the opened fields belong to the record (steps 6 and 7)."""
    fields, count, root = opened["fields"], opened["count"], bytes.fromhex(opened["root"])
    require(1 <= len(fields) <= count <= private.FIELDS_MAX, "a wrong number of fields")
    ascend = all(a["index"] < b["index"] and a["name"].encode() < b["name"].encode() for a, b in pairwise(fields))
    require(ascend and fields[0]["index"] >= 0, "the fields are out of order")
    for field in fields:
        only_members(field, "index name value salt siblings")
        decode(formats.NAME, formats.NAME.write(field["name"]))
        value = field["value"]
        data = value.encode() if isinstance(value, str) else base64.b64decode(value["base64"], validate=True)
        leaf = private.leaf(formats.HASH.write(field["salt"]), field["name"], data)
        path = {"index": field["index"], "count": count, "siblings": field["siblings"]}
        require(rules.list_proof_holds(path, root, leaf), "a field is not in the record")
    commitment = private.commitment(entry["collection"], entry["writer"], private.digest(count, root))
    require(commitment == entry["commitment"], "the fields are not those of the commitment")


def committing_transaction(proof: Json, entry: Json, epochs: Epochs) -> Json:
    """Verifies that a transaction committed the record, and describes it (step 8)."""
    epochs.verify(proof["block"])
    require("transaction" in proof["content"], "not a transaction proof")
    header, proven = proof["block"]["header"], proof["content"]["transaction"]
    prefixed = bytes.fromhex(proven["transaction"])
    transaction, receipt = bytes.fromhex(decode(Bytes(60_000), prefixed)), bytes.fromhex(proven["receipt"])
    for path, root, item in (
        (proven["transaction_path"], header["transactions_root"], blake3(transaction)),
        (proven["receipt_path"], proof["block"]["result"]["receipts_root"], rules.tagged("Receipt", receipt)),
    ):
        placed = (path["index"], path["count"]) == (proven["transaction_path"]["index"], header["transaction_count"])
        require(placed and rules.list_proof_holds(path, bytes.fromhex(root), item), "not in the block")
    # A receipt starts with the transaction's id, and the outcome 0 is success.
    require(receipt[:33] == blake3(transaction) + b"\0", "the transaction failed")
    require(header["timestamp_ms"] == entry["time_ms"], "the transaction has another time")
    body = decode(private.TRANSACTION, transaction)["body"]
    for step in body["instructions"]:
        put = step["instruction"]
        if put["type"] == "put_private" and private.commitment(put["collection"], put["writer"], put["digest"]) == entry["commitment"]:
            return {
                "id": blake3(transaction).hex(),
                "height": header["height"],
                "ended": header["epoch"] if header["epoch"] < len(epochs.ends) else None,
                "actor": step["actor"] or body["account"],
                "receipts": [signed["organisation"] for signed in put["receipts"]],
            }
    raise Refused("the transaction commits another record")


def verify(file: Json, genesis: Json) -> Json:
    """Returns the proven records of a parsed disclosure file. Raises Refused if a check fails."""
    only_members(file, "quorate_proof method params result light disclosure")
    only_members(file["disclosure"], "pages records")
    require(file["quorate_proof"] == 1 and file["method"] in ("collection_record", "collection_records"), "another kind of file")
    epochs = Epochs(genesis, file["light"])
    state = State(file["result"]["proof"], epochs)
    complete = file["method"] == "collection_records"
    if complete:
        result, records = list_collection(file, state, epochs)
    else:
        require(not file["disclosure"].get("pages") and len(file["disclosure"]["records"]) == 1, "not one record")
        result = state.record(file["params"]["collection"], file["params"]["commitment"])
        records = [withheld(result, state)]
    readable = {name: value for name, value in file["result"].items() if name not in ("proof", "age_ms")}
    when = {name: state.header[name] for name in ("height", "timestamp_ms")}
    require(readable == {**result, **when}, "the readable result differs from the proof")

    rest = iter(records)
    for opened in file["disclosure"]["records"]:
        only_members(opened, "commitment count root fields transaction")
        record: Json = next((one for one in rest if one["entry"]["commitment"] == opened["commitment"]), None)
        require(record, "an opened record is not listed")
        check_fields(opened, record["entry"])
        record["fields"] = [{"name": field["name"], "value": field["value"]} for field in opened["fields"]]
        record["hidden"] = opened["count"] - len(opened["fields"])
        if opened.get("transaction"):
            record["transaction"] = committing_transaction(opened["transaction"], record["entry"], epochs)
    return {"complete": complete, "records": records}
