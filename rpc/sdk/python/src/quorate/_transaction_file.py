"""The file that carries a transaction from one signer to the next. `quorate tx sign` uses the same format."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from . import _files, api
from ._core import shared
from ._driver import Driver
from ._signatures import key_signature
from ._signers import Signer
from ._values import Address, AddressLike


@dataclass(frozen=True)
class Description:
    """An explanation of a transaction for a signer. Print it to show both the lines and the warnings."""

    #: The lines of text that describe the transaction.
    lines: list[str]
    #: The warnings that a signer should read before signing.
    warnings: list[str]

    def __str__(self) -> str:
        return "\n".join([*self.lines, *(f"Warning: {warning}" for warning in self.warnings)])


class TransactionFile:
    """A transaction with the signatures that it has collected so far."""

    def __init__(self, text: str | bytes) -> None:
        """Parses the content of a transaction file."""
        #: The content of the file.
        self.data: bytes = text.encode() if isinstance(text, str) else text
        parsed: dict[str, Any] = shared().run("read_transaction_file", file=self.data.hex())
        self._text: str = parsed["text"]
        #: The transaction as it is signed. Its `signers` are the keys whose signatures are valid.
        self.content: api.EncodedTxView = parsed["content"]

    @staticmethod
    def load(path: _files.PathLike) -> TransactionFile:
        """Reads a transaction file."""
        return TransactionFile(_files.read(path, _files.MIB))

    def save(self, path: _files.PathLike) -> None:
        """Writes the file. An existing file is replaced."""
        _files.replace(path, self._text)

    def describe(self) -> Description:
        """Describes the transaction without a node. `Client.review` also confirms the decimals of its assets."""
        return Description(**self.content["description"])

    def sign(self, signer: Signer) -> TransactionFile:
        """Returns a copy with one more signature. This needs no node."""
        arguments = {"file": self.data.hex(), "signer": signer.public_key}
        return TransactionFile(Driver(shared(), []).run("sign_transaction_file", arguments, [signer])["text"])

    def attach(self, key: AddressLike, signature: bytes) -> TransactionFile:
        """Returns a copy with a signature that was made elsewhere, such as by a wallet or, as an `Assertion`, by a passkey."""
        converted = key_signature(Address(key).hex, signature)
        return TransactionFile(shared().run("attach_signature", file=self.data.hex(), signature=converted)["text"])
