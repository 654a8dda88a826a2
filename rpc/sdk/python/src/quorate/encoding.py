"""Encodes and decodes transactions without a node. Most applications need only `Account.send`."""

from collections.abc import Mapping, Sequence
from typing import cast

from . import api
from ._contracts import contract_address
from ._core import shared
from ._signatures import key_name, key_signature, signing_input
from ._values import AddressLike

__all__ = ["assemble", "asset_id", "contract_address", "decode", "encode", "encode_step", "hold_id", "key_name", "signing_input"]


def encode_step(step: api.StepInput) -> bytes:
    """Returns the binary encoding of one step."""
    return bytes.fromhex(shared().run("encode_step", step=step))


def encode(
    chain_id: str, account: AddressLike, nonce: int, steps: Sequence[api.StepInput], *, valid_until: int = 0, sponsor: AddressLike | None = None
) -> api.EncodedTxView:
    """Encodes exactly these steps. The result has the `body` and the `signing_bytes`."""
    arguments = {"account": account, "nonce": nonce, "steps": list(steps), "valid_until": valid_until, "sponsor": sponsor}
    return cast("api.EncodedTxView", shared().run("encode", chain_id=chain_id, **arguments))


def assemble(body: str, signatures: Mapping[str, bytes], *, chain_id: str | None = None) -> api.AssembledView:
    """Attaches signatures, which are given by key name, to an encoded body. ECDSA signatures need `chain_id`."""
    pairs = [key_signature(key, signature) for key, signature in signatures.items()]
    return cast("api.AssembledView", shared().run("assemble", body=body, signatures=pairs, chain_id=chain_id))


def decode(chain_id: str, transaction: bytes) -> api.EncodedTxView:
    """Decodes a signed transaction, and verifies its signatures for the given chain."""
    return cast("api.EncodedTxView", shared().run("decode", chain_id=chain_id, tx=transaction.hex()))


def asset_id(symbol: str, issuer: AddressLike) -> str:
    """Returns the id that an issuer's asset with this symbol has."""
    return cast("str", shared().run("asset_id", symbol=symbol, issuer=issuer))


def hold_id(step: api.StepInput, sender: AddressLike) -> str:
    """Returns the id of the hold that a step of `steps.create_hold` creates in a transaction from `sender`."""
    return cast("str", shared().run("hold_id", step=step, sender=sender))
