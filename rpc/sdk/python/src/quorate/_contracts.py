"""Deployment through the CREATE2 factory, and the hexadecimal arguments of contract calls."""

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


def word_text(name: str, value: str | bytes | None) -> str | None:
    """Returns 32 bytes, or their hexadecimal digits, with the prefix `0x`."""
    digits = hex_text(name, value)
    return digits and "0x" + digits.removeprefix("0x")


def _salt_text(salt: int | bytes) -> str | None:
    return f"{salt:064x}" if isinstance(salt, int) else hex_text("salt", salt)


def _deployment(init_code: str | bytes, salt: int | bytes) -> Any:
    return shared().run("deployment", init_code=hex_text("init_code", init_code), salt=_salt_text(salt))


def _factory_step(call: dict[str, str], value: int | None, gas: int | None, actor: AddressLike | None) -> api.StepInput:
    fields = {"address": call["factory"], "input": call["input"], "value": units_text(value), "gas": gas, "actor": actor}
    return make_step({"type": "call_contract", **fields})


def artifact_deployment(
    artifact: str | None, arguments: list[Any], salt: int | bytes, value: int | None, gas: int | None, actor: AddressLike | None
) -> tuple[str, api.StepInput]:
    """Returns the address of the contract that an artifact will become, and the step that deploys it."""
    call = shared().run("encode_deployment", artifact=artifact, arguments=arguments, salt=_salt_text(salt), value=units_text(value))
    return call["address"], _factory_step(call, value, gas, actor)


def contract_address(init_code: str | bytes, *, salt: int | bytes = 0) -> str:
    """Returns the address at which `steps.deploy_contract` deploys this init code. It does not depend on the sender."""
    return cast("str", _deployment(init_code, salt)["address"])


def deploy_contract(
    init_code: str | bytes, *, salt: int | bytes = 0, value: int | None = None, gas: int | None = None, actor: AddressLike | None = None
) -> api.StepInput:
    """Deploys a contract through the CREATE2 factory, which is the constructor's `msg.sender`.

    `init_code` includes the constructor's arguments. Without `gas`, the SDK estimates the limit.
    """
    return _factory_step(_deployment(init_code, salt), value, gas, actor)
