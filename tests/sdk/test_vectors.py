"""The golden vectors and altered proofs, through the Python SDK."""

import json
import os
import random

import pytest
from quorate import Asset, Client, LocalSigner, Proof, encoding, errors, steps
from quorate._core import shared

from network import ROOT

VECTORS = json.loads((ROOT / "tests/vectors/transactions.json").read_text())
SAMPLES = ROOT / "rpc/verifier/samples/rules-2"
CHANGES = int(os.environ.get("QUORATE_BYTE_CHANGES", "500"))


def build(step):
    """Makes a step of the vectors with its typed builder."""
    fields = {name: bytes.fromhex(value) if name in ("memo", "key", "value", "metadata") else value for name, value in step.items()}
    for name in {"amount", "at_least"} & set(fields):
        fields[name] = Asset(fields.pop("asset"), "X", None, 0).units(int(fields[name]))
    return getattr(steps, fields.pop("type"))(**fields)


def test_every_instruction_has_a_builder_with_the_golden_encoding():
    for vector in VECTORS["instructions"]:
        assert encoding.encode_step(build(vector["step"])).hex() == vector["bytes"]
    for vector in VECTORS["assets"]:
        assert encoding.asset_id(vector["symbol"], vector["issuer"]) == vector["id"]


def test_transactions_and_keys_have_their_golden_bytes():
    seeds = json.loads((ROOT / "tests/vectors/keys.json").read_text())["seeds"]
    signers = {vector["key"]: LocalSigner(bytes.fromhex(vector["seed"])) for vector in seeds}
    assert all(signer.public_key == key for key, signer in signers.items())
    for vector in VECTORS["transactions"]:
        body, signatures = vector["body"], {one["key"]: bytes.fromhex(one["signature"]) for one in vector["witnesses"]}
        options = {"valid_until": body["valid_until"], "sponsor": body["sponsor"]}
        encoded = encoding.encode(VECTORS["chain"], body["account"], body["nonce"], map(build, body["instructions"]), **options)
        assert (encoded["body"], encoded["signing_bytes"]) == (vector["body_bytes"], vector["signed_bytes"])
        assert all(signers[key].sign(bytes.fromhex(vector["signed_bytes"])) == signatures[key] for key in signatures.keys() & signers)
        assert encoding.assemble(encoded["body"], signatures) == {"id": vector["id"], "tx": vector["bytes"]}
        assert encoding.decode(VECTORS["chain"], bytes.fromhex(vector["bytes"]))["instructions"] == body["instructions"]
    for vector in VECTORS["refused"]:
        with pytest.raises(errors.InvalidInput):
            encoding.decode(VECTORS["chain"], bytes.fromhex(vector["bytes"]))


@pytest.mark.parametrize(("file", "paths"), json.loads((ROOT / "tests/sdk/vector_lists.json").read_text()).items())
def test_the_core_computes_the_vectors_of_everything_that_a_proof_contains(file, paths):
    document = json.loads((ROOT / f"tests/vectors/{file}.json").read_text())
    sets = {one["n"]: one["bytes"] for one in document.get("sets", [])}
    for path in paths:
        vectors = [document]
        for kind in path.split("."):
            vectors = [one for parent in vectors for one in (parent[kind] if isinstance(parent[kind], list) else [parent[kind]])]
        assert vectors
        for vector in vectors:
            computed = shared().run("check_vectors", kind=kind, vector=vector, chain=document.get("chain"), set=sets.get(vector.get("validators")))
            assert computed and computed == {name: vector[name] for name in computed}


def test_a_genesis_document_has_its_golden_chain_id():
    first = json.loads((ROOT / "tests/vectors/genesis.json").read_text())
    for vector in [first, first["by_rules_2"]]:
        assert Client("http://127.0.0.1:1", genesis=json.dumps(vector["document"]).encode()).chain_id() == vector["chain"]


@pytest.mark.parametrize("name", ["account.proof", "tx.proof"])
def test_a_changed_byte_is_rejected_or_changes_no_meaning(name):
    def meaning(content):
        proven = Proof(bytes(content)).verify(genesis)
        return proven["method"], proven["value"], proven["height"], proven["timestamp_ms"]

    genesis, original, draw, rejected = (SAMPLES / "genesis.json").read_bytes(), (SAMPLES / name).read_bytes(), random.Random(1), 0
    expected = meaning(original)
    for _ in range(CHANGES // 2):
        changed = bytearray(original)
        changed[draw.randrange(len(changed))] = draw.choice(b"0123456789abcdef") if draw.random() < 0.7 else draw.randrange(256)
        try:
            assert meaning(changed) == expected
        except errors.Unverified:
            rejected += 1
    assert rejected > CHANGES // 4
