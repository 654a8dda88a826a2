"""Converts Solidity arguments and the compiler's output to the forms that the core takes."""

import json
import os
from collections.abc import Mapping, Sequence
from typing import Any

from . import _files
from ._core import shared
from ._values import Address, Amount, Asset
from .errors import InvalidInput, from_core

#: An ABI, an artifact of Hardhat or Foundry, or a storage layout: parsed JSON, its text, or the path of a `.json` file.
CompilerOutput = str | os.PathLike[str] | Mapping[str, Any] | Sequence[Any]


def compiler_text(output: CompilerOutput | None) -> str | None:
    """Returns the text of a compiler's output."""
    if isinstance(output, os.PathLike) or (isinstance(output, str) and output.endswith(".json")):
        return _files.read(output, 16 * _files.MIB).decode("utf-8-sig", errors="replace")
    if output is None or isinstance(output, str):
        return output
    try:
        return json.dumps(output)
    except TypeError as error:
        raise InvalidInput(f"an ABI, an artifact or a layout must be JSON, its text or a path: {error}") from error


def to_core(value: object) -> Any:
    """Converts an argument to JSON in which large integers are strings."""
    if value is None or isinstance(value, (bool, str)):
        return value
    if isinstance(value, int):
        if value.bit_length() > 256:
            raise InvalidInput("an integer argument has more than 256 bits")
        return int(value) if abs(value) < 2**53 else str(int(value))
    if isinstance(value, (bytes, bytearray)):
        return f"0x{bytes(value).hex()}"
    if isinstance(value, (list, tuple)):
        return [to_core(item) for item in value]
    if isinstance(value, Mapping):
        return {name: to_core(member) for name, member in value.items()}
    if isinstance(value, Amount):
        return to_core(value.units)
    if isinstance(value, Asset):
        return shared().run("asset_address", id=value.id)
    address = getattr(value, "address", None)
    if not isinstance(address, (Address, str)):
        raise InvalidInput(f"a value of type {type(value).__name__} is not a Solidity value")
    return address.evm if isinstance(address, Address) else address


def succeeded(result: dict[str, Any]) -> Any:
    """Returns a result in which the core reports errors, so that it can add the decoded revert to them."""
    if "error" in result:
        raise from_core(result["error"])
    return result["ok"]
