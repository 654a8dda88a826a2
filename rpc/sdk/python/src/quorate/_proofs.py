"""Proofs that can be saved and verified offline."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any, cast

from . import _files
from ._abi import CompilerOutput, compiler_text, to_core
from ._core import shared
from ._decoded import DecodedLog, ProvenCode, ProvenLogs, Variable, from_core
from ._private_records import Disclosure
from ._statements import Statement
from ._values import Asset

GENESIS_BYTES = 32 * _files.MIB
#: The size limit of a disclosure. The core applies a lower one to other proofs.
PROOF_BYTES = 256 * _files.MIB


def genesis_hex(genesis: _files.PathLike | bytes) -> str:
    """Returns a genesis document, which is given as a path or as its bytes, in the form that the core takes."""
    return (genesis if isinstance(genesis, bytes) else _files.read(genesis, GENESIS_BYTES)).hex()


@dataclass(frozen=True)
class Proof:
    """A response with its proof, in the file format of `quorate proof verify`."""

    #: The file, which reveals private fields if it is a disclosure.
    content: bytes = field(repr=False)

    @staticmethod
    def load(path: _files.PathLike) -> Proof:
        """Reads a proof file, without verifying it."""
        return Proof(_files.read(path, PROOF_BYTES))

    def save(self, path: _files.PathLike) -> None:
        """Writes the proof to a file, which it replaces. Only the owner can read it."""
        _files.replace(path, self.content)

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

    def verify_disclosure(self, genesis: _files.PathLike | bytes, *, collection: str, trusted_checkpoint: str | None = None) -> Disclosure:
        """Verifies a disclosure from a collection. Check that each record's commitment, writer and `current` are the expected ones."""
        arguments = {"proof": self.content.hex(), "genesis": genesis_hex(genesis), "trusted_checkpoint": trusted_checkpoint}
        return Disclosure.from_json(shared().run("verify_disclosure", collection=collection, **arguments))

    def _verify_contract(self, operation: str, genesis: _files.PathLike | bytes, address: str | Asset, **more: Any) -> Any:
        return from_core(shared().run(operation, proof=self.content.hex(), genesis=genesis_hex(genesis), contract=to_core(address), **more))

    def verify_variable(
        self,
        genesis: _files.PathLike | bytes,
        *,
        address: str | Asset,
        name: str,
        keys: Sequence[Any] = (),
        layout: CompilerOutput | None = None,
        trusted_checkpoint: str | None = None,
    ) -> Variable:
        """Verifies the value of a storage variable. The slot is computed from your `layout`, which a linked asset does not need."""
        path = {"layout": compiler_text(layout), "name": name, "keys": to_core(keys)}
        return Variable(**self._verify_contract("verify_variable", genesis, address, trusted_checkpoint=trusted_checkpoint, **path))

    def verify_code(self, genesis: _files.PathLike | bytes, *, address: str | Asset, trusted_checkpoint: str | None = None) -> ProvenCode:
        """Verifies the code at an address."""
        return ProvenCode(**self._verify_contract("verify_code", genesis, address, trusted_checkpoint=trusted_checkpoint))

    def verify_logs(
        self, genesis: _files.PathLike | bytes, *, address: str | Asset, abi: CompilerOutput | None = None, trusted_checkpoint: str | None = None
    ) -> ProvenLogs:
        """Verifies the proof of a receipt, and decodes the logs that one contract emitted. A linked asset needs no `abi`."""
        proven = self._verify_contract("verify_logs", genesis, address, abi=compiler_text(abi), trusted_checkpoint=trusted_checkpoint)
        return ProvenLogs(**{**proven, "logs": [DecodedLog(**log) for log in proven["logs"]]})
