"""Signs Ethereum transactions and builds small contracts, independently of the node's code."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import coincurve  # type: ignore[import-not-found]
from Crypto.Hash import keccak as keccak_module  # type: ignore[import-not-found]

CHAIN_ID = 1337
#: The init code of an OpenZeppelin ERC-20 whose deployer receives the whole supply.
TOKEN = bytes.fromhex((Path(__file__).parents[2] / "node/bench/src/erc20/token.hex").read_text())
#: Code that emits as many logs as the first word of its input says. Their only topic counts down to 1.
LOGGER = bytes.fromhex("5f355b805f5fa1600190038060025700")


def keccak(data: bytes) -> bytes:
    return bytes(keccak_module.new(digest_bits=256, data=data).digest())


def data(value: bytes) -> str:
    return "0x" + value.hex()


def word(value: int | str) -> str:
    """Returns a number or an address as 32 bytes in hex."""
    return f"0x{int(value, 16) if isinstance(value, str) else value:064x}"


def encode_call(signature: str, *arguments: int | str) -> bytes:
    return keccak(signature.encode())[:4] + b"".join(bytes.fromhex(word(one)[2:]) for one in arguments)


def init_code(code: bytes) -> bytes:
    """Returns init code that deploys `code`."""
    return b"\x61" + len(code).to_bytes(2, "big") + bytes.fromhex("80600a5f395ff3") + code


def rlp(item: Any) -> bytes:
    if isinstance(item, int):
        item = item.to_bytes((item.bit_length() + 7) // 8, "big")
    if isinstance(item, bytes) and len(item) == 1 and item[0] < 0x80:
        return item
    body, base = (item, 0x80) if isinstance(item, bytes) else (b"".join(map(rlp, item)), 0xC0)
    if len(body) < 56:
        return bytes([base + len(body)]) + body
    length = len(body).to_bytes((len(body).bit_length() + 7) // 8, "big")
    return bytes([base + 55 + len(length)]) + length + body


def bloom(logs: list[dict[str, Any]]) -> str:
    bits = 0
    for item in (item for log in logs for item in [log["address"], *log["topics"]]):
        digest = keccak(bytes.fromhex(item[2:]))
        for at in (0, 2, 4):
            bits |= 1 << (int.from_bytes(digest[at : at + 2], "big") % 2048)
    return f"0x{bits:0512x}"


class Wallet:
    """A secp256k1 key. Without a secret, it is a new one."""

    def __init__(self, secret: str | None = None) -> None:
        self.key = coincurve.PrivateKey(bytes.fromhex(secret[2:]) if secret else None)
        self.address = data(keccak(self.key.public_key.format(compressed=False)[1:])[12:])

    def sign(
        self,
        nonce: int,
        to: str | None,
        call: bytes = b"",
        *,
        value: int = 0,
        gas: int = 1_000_000,
        kind: int = 2,
        chain_id: int = CHAIN_ID,
        fee: int = 7,
    ) -> str:
        """Returns a raw transaction that offers `fee` wei per gas. A legacy one with chain id 0 has no replay protection."""
        fields: list[Any] = [nonce, *([1, fee] if kind >= 2 else [fee]), gas, bytes.fromhex((to or "")[2:]), value, call]
        prefix = bytes([kind]) if kind else b""
        if kind:
            fields = [chain_id, *fields, [[b"\x11" * 20, [b"\x22" * 32]]] if kind == 1 else []]
        signed = prefix + rlp(fields + ([chain_id, 0, 0] if chain_id and not kind else []))
        signature = self.key.sign_recoverable(keccak(signed), hasher=None)
        v = signature[64] + (0 if kind else 35 + 2 * chain_id if chain_id else 27)
        r, s = (int.from_bytes(signature[at : at + 32], "big") for at in (0, 32))
        return data(prefix + rlp([*fields, v, r, s]))
