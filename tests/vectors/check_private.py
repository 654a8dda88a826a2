#!/usr/bin/env python3
"""Recomputes the vectors in private.json from docs/reference/formats.md, with only Python's standard library.

    python3 -B tests/vectors/check_private.py                    checks the vectors
    python3 -B tests/vectors/check_private.py FILE GENESIS       verifies a disclosure file, and prints its records

It exits with 1 if a vector differs or the file is invalid.
"""

import json
import sys
from pathlib import Path

import compared
import disclosure
import private_formats as private
import rules
from blake3 import blake3, keyed
from codec import Refused, decode
from compared import both_ways, decoded, differences, same, unhex
from ed25519 import verify_strict
from private_formats import Json

# The lies that the specification's acceptance check names, with the reason for which each must be rejected.
REASONS = {
    "a changed field": "a field is not in the record",
    "a field from another record": "a field is not in the record",
    "a list that omits a record": "the proof lacks an entry",
}


def check_signature(vector: Json, message: bytes, key: str, signature: str) -> None:
    """Checks a vector's signed bytes and one signature on them."""
    same(message.hex(), vector["signed_bytes"], "signed bytes")
    same(verify_strict(bytes.fromhex(key), message, bytes.fromhex(signature)), True, "signature")


def signatures(file: Json) -> None:
    """Checks descriptors, terms, storage receipts and consent to erasures."""
    chain = disclosure.chain_id(file["genesis"])
    same(chain.hex(), file["chain"], "chain id")
    for one in file["descriptors"]:
        both_ways(private.DESCRIPTOR, one["fields"], unhex(one), "vault descriptor")
        check_signature(one, private.tag("vaults") + chain + unhex(one), one["fields"]["organisation"], one["signature"])
    for one in file["terms"]:
        both_ways(private.TERMS, one["fields"], unhex(one), "terms")
        same(blake3(private.tag("collection") + unhex(one)).hex(), one["id"], "id of a collection")
        message = private.tag("terms") + chain + unhex(one, "id") + unhex(one)
        for signed in one["signatures"]:
            check_signature(one, message, signed["organisation"], signed["signature"])
    vaults = {one["fields"]["organisation"]: one["fields"]["vaults"] for one in file["descriptors"]}
    kinds = (("receipts", "private-held", private.STORAGE_CLAIM), ("erasures", "private-erase", private.ERASURE_CONSENT))
    for group, tag, kind in kinds:
        for one in file[group]:
            for vector in one["signed"]:
                signed = vector["signature"]
                message = private.tag(tag) + chain + unhex(signed, "organisation") + kind.write(one["fields"])
                key = vaults[signed["organisation"]][signed["key_index"]]["key"]
                check_signature(vector, message, key, signed["signature"])


def records(file: Json) -> None:
    """Checks the salts, leaves, digests and commitments of records."""
    for one in file["records"]:
        fields = [{"name": field["name"], "value": field["value"]} for field in one["fields"]]
        both_ways(private.CONTENTS, {"seed": one["seed"], "fields": fields}, unhex(one), "contents")
        leaves = []
        for index, field in enumerate(one["fields"]):
            salt = keyed(unhex(one, "seed"), index.to_bytes(4, "little"))
            leaves.append(private.leaf(salt, field["name"], unhex(field, "value")))
            same((salt.hex(), leaves[-1].hex()), (field["salt"], field["leaf"]), "salt and leaf")
        same(rules.list_root(leaves).hex(), one["root"], "root of the leaves")
        same(private.digest(len(leaves), rules.list_root(leaves)), one["digest"], "digest")
        same(private.commitment(one["collection"], one["writer"], one["digest"]), one["commitment"], "commitment")


def encodings(file: Json) -> None:
    """Checks instructions, events and state entries, and that every kind of them has a vector."""
    for one in file["instructions"]:
        both_ways(private.STEP, {"actor": None, "instruction": one["step"]}, unhex(one), one["step"]["type"])
    same({one["step"]["type"] for one in file["instructions"]}, set(private.INSTRUCTIONS), "instructions")
    for one in file["events"]:
        both_ways(private.EVENT, one["event"], unhex(one), one["event"]["type"])
    same({one["event"]["type"] for one in file["events"]}, set(private.EVENTS), "events")
    for one in file["entries"]:
        key, value = unhex(one, "key_bytes"), unhex(one, "value_bytes")
        same(decoded(private.STATE_KEY, key, "key")["type"], decoded(private.STATE_VALUE, value, "value")["type"], "kind")
        same([found.hex() for found in rules.state_pair(key, value)], [one["key_hash"], one["value_hash"]], "hashes")
    kinds = {decode(private.STATE_KEY, unhex(one, "key_bytes"))["type"] for one in file["entries"]}
    same(kinds, set(private.STATE_KEY.structs), "entries")


def disclosures(file: Json) -> None:
    """Checks that valid disclosures give the published result, and that invalid ones are rejected."""
    reasons = {}
    for one in file["disclosures"]:
        try:
            result = disclosure.verify(one["file"], file["genesis"])
        except Refused as reason:
            result, reasons[one["name"]] = None, str(reason)
        same(result, one["disclosed"] if one["holds"] else None, f"{one['name']} ({reasons.get(one['name'])})")
    same({name: reasons.get(name) for name in REASONS}, REASONS, "reasons")


def main(arguments: list[str]) -> int:
    """Runs the program, and returns its exit code."""
    if len(arguments) == 2:
        file, genesis = (json.loads(Path(path).read_bytes()) for path in arguments)
        try:
            print(json.dumps(disclosure.verify(file, genesis), indent=2))
        except (Refused, AttributeError, KeyError, TypeError, ValueError, OverflowError) as error:
            print(f"invalid disclosure: {type(error).__name__}: {error}", file=sys.stderr)
            return 1
        return 0
    if arguments:
        print(__doc__, file=sys.stderr)
        return 2
    vectors = json.loads(Path(__file__).with_name("private.json").read_bytes())
    for group in (signatures, records, encodings, disclosures):
        compared.count, before = 0, len(differences)
        group(vectors)
        print(f"{group.__name__:<13}{compared.count:>6} checks {len(differences) - before:>4} differ")
    for difference in differences:
        print(difference[:400], file=sys.stderr)
    return 1 if differences else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
