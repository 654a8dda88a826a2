"""Key names, and the inputs and results of signing with each kind of key."""

from typing import Literal, Self, TypeAlias, cast

from . import api
from ._core import shared

#: The kind of a key. All except `ed25519` need protocol version 3.
KeyKind: TypeAlias = Literal["ed25519", "secp256k1", "p256", "passkey"]


class Assertion(bytes):
    """A passkey's signature, with the other parts of its WebAuthn assertion."""

    #: The assertion's `authenticatorData`.
    authenticator_data: bytes
    #: The assertion's `clientDataJSON`.
    client_data: bytes

    def __new__(cls, signature: bytes, authenticator_data: bytes, client_data: bytes) -> Self:
        """Combines the parts of a WebAuthn assertion."""
        assertion = super().__new__(cls, signature)
        assertion.authenticator_data, assertion.client_data = bytes(authenticator_data), bytes(client_data)
        return assertion


def key_name(public_key: str | bytes, kind: KeyKind | None = None) -> str:
    """Returns the name of a public key in PEM, DER or SEC1 form, or of an address. A SEC1 point and a passkey need `kind`."""
    content = public_key.encode() if isinstance(public_key, str) else public_key
    return cast("str", shared().run("key_name", public=content.hex(), kind=kind))


def signing_input(kind: KeyKind, message: bytes) -> bytes:
    """Returns the message itself for Ed25519, the digest that an ECDSA key signs, or a passkey's challenge."""
    return message if kind == "ed25519" else bytes.fromhex(shared().run("signing_input", kind=kind, message=message.hex()))


def key_signature(key: str, signature: bytes) -> api.KeySignature:
    """Converts a signature into the form that the API and the core take."""
    converted: api.KeySignature = {"key": key, "signature": signature.hex()}
    if isinstance(signature, Assertion):
        converted["authenticator_data"] = signature.authenticator_data.hex()
        converted["client_data"] = signature.client_data.hex()
    return converted
