"""A SoftHSM token that belongs to one test."""

import contextlib
import hashlib
import io
import re
import secrets
import subprocess
from collections.abc import Iterator
from pathlib import Path

from helpers import ENVIRONMENT, public_key, run

MODULE = "/usr/lib/softhsm/libsofthsm2.so"
LABEL = "validator"
#: The PKCS#11 attributes and the object class that `Token.secret_keys` reads. The last one is SoftHSM's own.
CKA_CLASS, CKO_PRIVATE_KEY, CKA_VALUE, CKA_OS_USERPIN = 0x0, 3, 0x11, 0x8000534D


class Token:
    """A new token with a random PIN. Only programs that run with `environment` can see it."""

    def __init__(self, directory: Path) -> None:
        self.store, self.pin_file, self.pin = directory / "tokens", directory / "pin", secrets.token_hex(12)
        self.store.mkdir(parents=True)
        self.pin_file.touch(0o600)
        self.pin_file.write_text(self.pin)
        configuration = directory / "softhsm2.conf"
        configuration.write_text(f"directories.tokendir = {self.store}\nlog.level = ERROR\n")
        self.environment = {**ENVIRONMENT, "SOFTHSM2_CONF": str(configuration)}
        pins = ["--pin", self.pin, "--so-pin", self.pin]
        run("softhsm2-util", "--init-token", "--free", "--label", LABEL, *pins, env=self.environment)
        (self.files,) = self.store.iterdir()

    def key_options(self) -> list[object]:
        """Returns the options with which `quorate keys new` generates its keys in this token."""
        return ["--hsm-module", MODULE, "--hsm-token", LABEL, "--hsm-pin-file", self.pin_file]

    def access_flags(self) -> list[set[str]]:
        """Returns the access flags of each private key, as OpenSC reads them through PKCS#11."""
        login = ["--module", MODULE, "--token-label", LABEL, "--login", "--pin", self.pin]
        listing = run("pkcs11-tool", *login, "--list-objects", "--type", "privkey", env=self.environment).stdout
        return [set(flags.split(", ")) for flags in re.findall(r"Access: +(.*)", listing)]

    @contextlib.contextmanager
    def removed(self) -> Iterator[None]:
        """Takes the token away for the duration of a `with` block."""
        aside = self.files.rename(self.store.with_name("removed"))
        try:
            yield
        finally:
            aside.rename(self.files)

    def secret_keys(self) -> dict[str, bytes]:
        """Returns the seed of each private key by its public key in hex, so that a test can search for it.

        PKCS#11 never reveals these keys. SoftHSM is no hardware, however, so the owner of the PIN can decrypt its files.
        """
        wrapped = _attributes(self.files / "token.object")[CKA_OS_USERPIN]
        salt, wrapping_key = wrapped[:8], wrapped[:8] + self.pin.encode()
        for _ in range(1500 + salt[-1]):
            wrapping_key = hashlib.sha256(wrapping_key).digest()
        master_key = _decrypt(wrapping_key, wrapped[8:])[-32:]
        objects = map(_attributes, self.files.glob("*.object"))
        private = [one for one in objects if int.from_bytes(one.get(CKA_CLASS, b""), "big") == CKO_PRIVATE_KEY]
        seeds = [_decrypt(master_key, one[CKA_VALUE]) for one in private]
        return {public_key(seed).hex(): seed for seed in seeds}


def _decrypt(key: bytes, data: bytes) -> bytes:
    """Decrypts AES-256-CBC data that starts with its initialisation vector."""
    command = ["openssl", "enc", "-d", "-aes-256-cbc", "-K", key.hex(), "-iv", data[:16].hex()]
    return subprocess.run(command, input=data[16:], capture_output=True, check=True).stdout


def _attributes(path: Path) -> dict[int, bytes]:
    """Parses an object file, which has a generation number and then the type, kind and value of each attribute."""
    content = path.read_bytes()
    stream = io.BytesIO(content[8:])

    def number() -> int:
        return int.from_bytes(stream.read(8), "big")

    attributes = {}
    while stream.tell() < len(content) - 8:
        name, kind = number(), number()
        # The kinds are a boolean, a number, bytes, a map of attributes and a list of mechanisms.
        size = {1: 1, 2: 8}.get(kind) or number() * (8 if kind == 5 else 1)
        attributes[name] = stream.read(size)
    return attributes
