"""Proofs that can be saved and verified offline."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, cast

from . import _files
from ._core import shared
from ._statements import Statement

GENESIS_BYTES = 32 * _files.MIB


def genesis_hex(genesis: _files.PathLike | bytes) -> str:
    """Returns a genesis document, which is given as a path or as its bytes, in the form that the core takes."""
    return (genesis if isinstance(genesis, bytes) else _files.read(genesis, GENESIS_BYTES)).hex()


@dataclass(frozen=True)
class Proof:
    """A response with its proof, in the file format of `quorate proof verify`."""

    content: bytes

    @staticmethod
    def load(path: _files.PathLike) -> Proof:
        """Reads a proof file, without verifying it."""
        return Proof(_files.read(path, 64 * _files.MIB))

    def save(self, path: _files.PathLike) -> None:
        """Writes the proof to a file. An existing file is replaced."""
        _files.replace(path, self.content.decode())

    def verify(self, genesis: _files.PathLike | bytes, *, trusted_checkpoint: str | None = None) -> dict[str, Any]:
        """Verifies the proof without a node, or raises `Unverified`.

        The result has the proven `value`, the `height` and `timestamp_ms` of its block, and the `method` and `params` of
        the request. Check that the request is the one that you expect.
        """
        arguments = {"proof": self.content.hex(), "genesis": genesis_hex(genesis), "trusted_checkpoint": trusted_checkpoint}
        return cast("dict[str, Any]", shared().run("verify_proof", **arguments))

    def verify_statement(self, genesis: _files.PathLike | bytes, *, trusted_checkpoint: str | None = None) -> Statement:
        """Verifies the proof of a statement as `verify` does. Check that its account, asset and period are the expected ones."""
        arguments = {"proof": self.content.hex(), "genesis": genesis_hex(genesis), "trusted_checkpoint": trusted_checkpoint}
        return Statement.from_json(shared().run("verify_statement", **arguments))
