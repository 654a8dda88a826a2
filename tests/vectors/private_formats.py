"""The encodings and hashes of private data, from the section "Private data" of docs/reference/formats.md."""

from typing import Any

import formats
from blake3 import blake3
from codec import Bytes, List, Option, Struct, Text, Variant
from formats import BOOL, HASH, NAME, SIGNATURE, U8, U32, U64

Json = Any

NONE = "00" * 32
FIELDS_MAX = 256

DESCRIPTOR = Struct(organisation=HASH, serial=U64, vaults=List(Struct(key=HASH, address=Text(256)), 0, 4))
MEMBER = Struct(organisation=HASH, writes=BOOL, since_ms=U64)
TERMS = Struct(
    name=NAME, version=U32, members=List(MEMBER, 1, 16), copies=U8, erasers=U8, lifetime_ms=U64, until_ms=U64
)
TERMS_SIGNATURES = List(Struct(organisation=HASH, signature=SIGNATURE), 1, 32)
VAULT_SIGNATURES = List(Struct(organisation=HASH, key_index=U8, signature=SIGNATURE), 1, 16)
STORAGE_CLAIM = Struct(collection=HASH, version=U32, commitment=HASH, actor=HASH, replaces=Option(HASH), until_ms=U64)
ERASURE_CONSENT = Struct(collection=HASH, version=U32, commitment=HASH)
FIELD = Struct(name=NAME, value=Bytes(4 * 1024 * 1024))
CONTENTS = Struct(seed=HASH, fields=List(FIELD, 1, FIELDS_MAX))

RECORD_ID = Struct(collection=HASH, commitment=HASH)
PUT = Struct(collection=HASH, writer=HASH, digest=HASH, replaces=Option(HASH), until_ms=U64, receipts=VAULT_SIGNATURES)
INSTRUCTIONS = {
    "require_private": (67, RECORD_ID),
    "set_vaults": (112, Struct(descriptor=DESCRIPTOR, signature=SIGNATURE)),
    "set_collection": (113, Struct(collection=HASH, terms=TERMS, signatures=TERMS_SIGNATURES)),
    "put_private": (114, PUT),
    "erase_private": (115, Struct(collection=HASH, commitment=HASH, signatures=VAULT_SIGNATURES)),
}
EVENTS = {
    "vaults_set": (112, Struct(organisation=HASH)),
    "collection_set": (113, Struct(collection=HASH, version=U32)),
    "private_put": (114, RECORD_ID),
    "private_erased": (115, RECORD_ID),
}
STATE_KEY = Variant(
    vaults=(80, Struct(organisation=HASH)),
    collection=(81, Struct(collection=HASH)),
    head=(82, Struct(collection=HASH)),
    record=(83, RECORD_ID),
)
STATE_VALUE = Variant(
    vaults=(80, Struct(descriptor=DESCRIPTOR, signature=SIGNATURE)),
    collection=(81, Struct(terms=TERMS, signatures=TERMS_SIGNATURES, payer=HASH)),
    head=(82, Struct(count=U64, last=HASH)),
    record=(83, Struct(number=U64, previous=HASH, writer=HASH, time_ms=U64, expiry_ms=U64, replaced_by=HASH, erased=BOOL)),
)


def extended(variant: Variant, more: dict[str, tuple[int, Struct]]) -> Variant:
    """Returns a variant type with additional variants."""
    return Variant(**{name: (variant.choice.codes[name], kind) for name, kind in variant.structs.items()}, **more)


# Transactions with contract steps or with other keys than Ed25519 are not decoded.
STEP = Struct(actor=Option(HASH), instruction=extended(formats.INSTRUCTION, INSTRUCTIONS))
BODY = Struct(**{**formats.BODY.fields, "instructions": List(STEP, 1, 64)})
TRANSACTION = Struct(**{**formats.TRANSACTION.fields, "body": BODY})
EVENT = extended(formats.EVENT, EVENTS)


def tag(name: str) -> bytes:
    """Returns a domain tag."""
    return f"quorate/{name}/1\0".encode()


def leaf(salt: bytes, name: str, value: bytes) -> bytes:
    """Returns the leaf of a field."""
    return bytes(blake3(tag("private-field") + salt + FIELD.write({"name": name, "value": value.hex()})))


def digest(count: int, root: bytes) -> str:
    """Returns the digest of a record from the number of its fields and the list root of their leaves."""
    return str(blake3(tag("private-contents") + U32.write(count) + root).hex())


def commitment(collection: str, writer: str, record_digest: str) -> str:
    """Returns the commitment of a record."""
    return str(blake3(tag("private-record") + bytes.fromhex(collection + writer + record_digest)).hex())
