"""Signers: keys in memory, in an HSM, behind an external command or behind a function."""

import getpass
import importlib
import os
import subprocess
import sys
from abc import ABC, abstractmethod
from collections.abc import Callable, Sequence
from typing import Any
lazy import asyncio

from . import _files
from ._core import Core, shared
from ._forks import ForkSafeLock
from ._signatures import KeyKind, key_name, key_signature, signing_input
from ._values import Address
from .errors import InvalidInput, SignerFailed

KEY_FILE_BYTES = 4096
COMMAND_SECONDS = 120


class Signer(ABC):
    """A key that signs transactions. To keep the key in a service of your own, use `CallbackSigner` or implement `sign`."""

    def __init__(self, public_key: str) -> None:
        """Initialises a subclass with the key's name, which `encoding.key_name` returns."""
        #: The address of the account that was created with this key.
        self.address: Address = Address(str(Address(public_key)))
        #: The key's name, as 64 hexadecimal digits. For Ed25519, it is the public key.
        self.public_key: str = self.address.hex
        #: The kind of the key.
        self.kind: KeyKind = self.address.kind

    @abstractmethod
    def sign(self, message: bytes) -> bytes:
        """Returns the signature of `encoding.signing_input(self.kind, message)`. Several threads may call it at once."""

    def sign_many(self, messages: Sequence[bytes]) -> list[bytes]:
        """Signs several messages."""
        return [self.sign(message) for message in messages]

    async def sign_many_async(self, messages: Sequence[bytes]) -> list[bytes]:
        """Signs for the async client. By default, it runs `sign_many` on another thread."""
        return await asyncio.to_thread(self.sign_many, messages)

    def __repr__(self) -> str:
        return f"{type(self).__name__}({self.address})"

    @staticmethod
    def generate(kind: KeyKind = "ed25519") -> LocalSigner:
        """Creates a new key in memory."""
        return LocalSigner(os.urandom(32), kind)

    @staticmethod
    def from_pkcs8(content: str | bytes) -> LocalSigner:
        """Reads an unencrypted key from the content of a PKCS#8 or SEC1 file in PEM or DER form."""
        return _imported(content, None)

    @staticmethod
    def from_ethereum_key(digits: str) -> LocalSigner:
        """Reads a secp256k1 key from 64 hexadecimal digits, as wallets export it."""
        return _imported(digits, "secp256k1")

    @staticmethod
    def from_file(path: _files.PathLike, *, passphrase: str | None = None, pin: str | None = None, identity: bool = False) -> Signer:
        """Opens a key file of `quorate keys`. Such a file can name a library or a command to run, so you must trust it.

        A missing passphrase comes from `QUORATE_PASSPHRASE_FILE`, `QUORATE_PASSPHRASE` or the terminal. The same holds for
        the PIN of an HSM, with `QUORATE_PIN_FILE` and `QUORATE_PIN`. With `identity`, the file can also be a validator's
        identity key, for `Client.sign_terms` and `Client.sign_vaults`.
        """
        content, name = _files.read(path, KEY_FILE_BYTES).hex(), os.fspath(path)
        if os.name == "posix" and os.stat(path).st_mode & 0o077:
            raise SignerFailed(f"the key file {name} can be read by others. If nobody else has read it, run: chmod 600 {name}")
        # The key derivation needs 64 MiB, which only a separate instance gives back.
        core = Core()
        key = core.run("read_key_file", file=content, passphrase=passphrase, identity=identity)
        if "encrypted" in key:
            key = core.run("read_key_file", file=content, passphrase=_secret(f"Passphrase of {name}", "QUORATE_PASSPHRASE"), identity=identity)
        if "command" in key:
            return CommandSigner(key["public"], key["command"])
        if "pkcs11" in key:
            location = key["pkcs11"]
            if "pin_file" in location:
                pin = _first_line(location.pop("pin_file"))
            key_id = location.pop("id", None)
            return Pkcs11Signer(key["public"], **location, pin=pin, key_id=key_id)
        return LocalSigner(bytes.fromhex(key["seed"]), key["kind"])


def _test(signer: Signer) -> None:
    """Verifies a test signature, so that nobody gets the address of a key that could never spend its money."""
    try:
        signature = signer.sign(bytes.fromhex(shared().run("test_message")))
        shared().run("check_test_signature", signature=key_signature(signer.public_key, signature))
    except Exception as error:
        raise SignerFailed(f"the key failed its test signature: {error}") from error


def _imported(content: str | bytes, kind: KeyKind | None) -> LocalSigner:
    key = Core().run("import_secret", file=(content.encode() if isinstance(content, str) else content).hex(), kind=kind)
    return LocalSigner(bytes.fromhex(key["seed"]), key["kind"])


def _first_line(path: str) -> str:
    content = _files.read(path, 16 * 1024)
    text = content.decode("utf-16" if content[:2] in (b"\xff\xfe", b"\xfe\xff") else "utf-8-sig")
    return text.split("\n")[0].removesuffix("\r")


def _secret(question: str, variable: str) -> str:
    if path := os.environ.get(f"{variable}_FILE"):
        return _first_line(path)
    if secret := os.environ.get(variable):
        return secret
    if sys.stdin is None or not sys.stdin.isatty():
        raise SignerFailed(f"{question} is needed, but there is no terminal. Set {variable} or {variable}_FILE")
    return getpass.getpass(f"{question}: ")


class LocalSigner(Signer):
    """A key in this process's memory."""

    def __init__(self, seed: bytes, kind: KeyKind = "ed25519") -> None:
        """Uses a secret key of 32 bytes."""
        self._seed = seed.hex()
        super().__init__(shared().run("public_key", kind=kind, seed=self._seed))

    def sign(self, message: bytes) -> bytes:
        """Signs one message."""
        return self.sign_many([message])[0]

    def sign_many(self, messages: Sequence[bytes]) -> list[bytes]:
        """Signs several messages."""
        signatures = shared().run("sign", kind=self.kind, seed=self._seed, messages=[message.hex() for message in messages])
        return list(map(bytes.fromhex, signatures))

    async def sign_many_async(self, messages: Sequence[bytes]) -> list[bytes]:
        """Signs on the event loop, because one signature takes less time than a switch to another thread."""
        return self.sign_many(messages)

    def save(self, path: _files.PathLike, *, passphrase: str | None = None) -> None:
        """Creates a key file that only its owner can read, and encrypts it if there is a passphrase. It never overwrites."""
        text = Core().run("write_key_file", kind=self.kind, seed=self._seed, passphrase=passphrase, random=os.urandom(40).hex())
        try:
            _files.create(path, text.encode(), 0o600)
        except OSError as error:
            raise InvalidInput(f"cannot create {os.fspath(path)}: {error.strerror}") from error


class CallbackSigner(Signer):
    """A key of any kind behind a function, such as a call to a key service or to a passkey."""

    def __init__(self, public_key: str | bytes, sign: Callable[[bytes], bytes], *, kind: KeyKind | None = None) -> None:
        """Creates a signer for a public key in any form that `encoding.key_name` takes.

        For Ed25519, `sign` gets the message. For ECDSA, it gets a 32-byte digest, and can return DER with a high `s`. For
        a passkey, it gets the challenge and must return an `Assertion`. The key makes a test signature at once.
        """
        super().__init__(key_name(public_key, kind))
        self._sign = sign
        _test(self)

    def sign(self, message: bytes) -> bytes:
        """Calls the function once."""
        return self._sign(signing_input(self.kind, message))


class CommandSigner(Signer):
    """A program that reads a message or an ECDSA digest from standard input, and prints its signature in binary, hex or base64."""

    def __init__(self, public_key: str, command: Sequence[str]) -> None:
        """Uses `command`, which is the program with its arguments, for the key named `public_key`. It makes a test signature."""
        super().__init__(public_key)
        self._command = list(command)
        _test(self)

    def sign(self, message: bytes) -> bytes:
        """Runs the program once."""
        # These variables unlock other keys.
        env = {name: value for name, value in os.environ.items() if not name.startswith(("QUORATE_PASSPHRASE", "QUORATE_PIN"))}
        printed = subprocess.run(
            self._command, input=signing_input(self.kind, message), stdout=subprocess.PIPE, env=env, timeout=COMMAND_SECONDS, check=True
        ).stdout
        return bytes.fromhex(shared().run("decode_signature", printed=printed[:1024].hex()))


class Pkcs11Signer(Signer):
    """A key that stays in a PKCS#11 token. It needs the extra `quorate[pkcs11]`."""

    def __init__(self, public_key: str, *, module: str, token: str, label: str, pin: str | None = None, key_id: str | None = None) -> None:
        """Opens the key `label` in the token with the label `token`, through the PKCS#11 library at the path `module`.

        A missing PIN comes from `QUORATE_PIN_FILE`, `QUORATE_PIN` or the terminal. `key_id` is the key's `CKA_ID` in hex. With
        it, `label` may be empty. If tokens share a label, `token` must be `serial=NUMBER`. The key makes a test signature.
        """
        super().__init__(public_key)
        try:
            pkcs11: Any = importlib.import_module("pkcs11")
        except ImportError as error:
            raise SignerFailed("signing through PKCS#11 needs the package python-pkcs11, which is the extra `pkcs11`") from error
        self._lock = ForkSafeLock()
        self._mechanism = pkcs11.Mechanism.EDDSA if self.kind == "ed25519" else pkcs11.Mechanism.ECDSA
        key_type = pkcs11.KeyType.EC_EDWARDS if self.kind == "ed25519" else pkcs11.KeyType.EC
        try:
            tokens = list(pkcs11.lib(module).get_tokens())
            found = tokens[shared().run("choose_token", name=token, slots=[[one.label, one.serial.decode()] for one in tokens])]
            try:
                self._session = found.open(user_pin=pin or _secret(f"PIN of the token {token!r}", "QUORATE_PIN"))
            except pkcs11.UserAlreadyLoggedIn:
                # All sessions of a process share one login.
                self._session = found.open()
            wanted: dict[str, Any] = {"label": label}
            if key_id is not None:
                wanted = {"label": label or None, "id": bytes.fromhex(key_id.removeprefix("0x"))}
            self._key = self._session.get_key(pkcs11.ObjectClass.PRIVATE_KEY, key_type, **wanted)
        except (pkcs11.PKCS11Error, RuntimeError, ValueError) as error:
            cause = f"{type(error).__name__} {error}".strip()
            raise SignerFailed(f"cannot use the key {label!r} in the PKCS#11 token {token!r} of {module}: {cause}") from error
        _test(self)

    def sign(self, message: bytes) -> bytes:
        """Signs within the token."""
        content = signing_input(self.kind, message)
        with self._lock:
            return bytes(self._key.sign(content, mechanism=self._mechanism))
