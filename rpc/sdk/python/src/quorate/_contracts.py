"""Deployment through the CREATE2 factory, and the hexadecimal arguments of contract calls."""

from __future__ import annotations

from typing import Any, cast

from . import api
from ._core import shared
from ._values import AddressLike, make_step, units_text
from .errors import InvalidInput


def hex_text(name: str, value: str | bytes | None) -> str | None:
    """Returns bytes, or text that is already hexadecimal, as hexadecimal digits."""
    if not isinstance(value, (str, bytes, bytearray, type(None))):
        raise InvalidInput(f"{name} must be bytes or hexadecimal text, not {value!r}")
    return value.hex() if isinstance(value, (bytes, bytearray)) else value and value.strip()


def _deployment(init_code: str | bytes, salt: int | bytes) -> Any:
    digits = f"{salt:064x}" if isinstance(salt, int) else hex_text("salt", salt)
    return shared().run("deployment", init_code=hex_text("init_code", init_code), salt=digits)


def contract_address(init_code: str | bytes, *, salt: int | bytes = 0) -> str:
    """Returns the address at which `steps.deploy_contract` deploys this init code. It does not depend on the sender."""
    return cast("str", _deployment(init_code, salt)["address"])


def deploy_contract(
    init_code: str | bytes, *, salt: int | bytes = 0, value: int | None = None, gas: int | None = None, actor: AddressLike | None = None
) -> api.StepInput:
    """Deploys a contract through the CREATE2 factory, which is the constructor's `msg.sender`.

    `init_code` includes the constructor's arguments. Without `gas`, the SDK estimates the limit.
    """
    call = _deployment(init_code, salt)
    fields = {"address": call["factory"], "input": call["input"], "value": units_text(value), "gas": gas, "actor": actor}
    return make_step({"type": "call_contract", **fields})
