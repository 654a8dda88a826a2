"""Assembles EVM code for the tests of traces, including random programs."""

from __future__ import annotations

import random

from wallet import encode_call

CALL, CALLCODE, DELEGATECALL, STATICCALL = 0xF1, 0xF2, 0xF4, 0xFA
#: The precompiles of the Osaka fork.
PRECOMPILES = [*range(1, 0x12), 0x100]
ALL_GAS = 2**32


def push(*values: int) -> bytes:
    """Returns code that leaves the first value on top of the stack."""
    sizes = [(value, (value.bit_length() + 7) // 8) for value in reversed(values)]
    return b"".join(bytes([0x5F + size]) + value.to_bytes(size, "big") for value, size in sizes)


def store(content: bytes) -> bytes:
    """Returns code that copies `content` to the start of memory."""
    words = [(at, content[at : at + 32].ljust(32, b"\0")) for at in range(0, len(content), 32)]
    return b"".join(push(at, int.from_bytes(word, "big")) + b"\x52" for at, word in words)


def call_to(address: int | str, content: bytes = b"", *, kind: int = CALL, value: int = 0, gas: int = ALL_GAS) -> bytes:
    """Returns code that makes a call and ignores its result."""
    target = int(address, 16) if isinstance(address, str) else address
    amount = [value] if kind in (CALL, CALLCODE) else []
    return store(content) + push(gas, target, *amount, 0, len(content), 0, 0) + bytes([kind, 0x50])


def log(*topics: int, size: int = 0) -> bytes:
    return push(0, size, *topics) + bytes([0xA0 + len(topics)])


def finish(content: bytes, *, revert: bool = False) -> bytes:
    return store(content) + push(0, len(content)) + (b"\xfd" if revert else b"\xf3")


def error_string(text: bytes) -> bytes:
    return encode_call("Error(string)", 32, len(text)) + text.ljust(32, b"\0")


class Generator:
    """Makes random programs that call each other. They do not read the block, so they run alike on any chain."""

    def __init__(self, seed: int, wallets: list[str]) -> None:
        self.random = random.Random(seed)
        self.wallets = [int(address, 16) for address in wallets]
        #: The addresses of the deployed programs.
        self.contracts: list[int] = []

    def target(self) -> int:
        unused = (1 << 100) + self.random.randrange(20)
        others = [self.random.choice(PRECOMPILES), self.random.choice(self.wallets), unused]
        addresses: list[int] = self.contracts[-12:] if self.contracts and self.random.random() < 0.7 else others
        return self.random.choice(addresses)

    def input(self) -> bytes:
        return self.random.randbytes(self.random.choice([0, 4, 32, 36, 64, 128]))

    def value(self) -> int:
        return self.random.choice([0, 0, 0, 0, 1, 5, 2**130])

    def action(self, depth: int) -> bytes:
        choose = self.random.choice
        kind = self.random.random()
        if kind < 0.55:
            gas = choose([ALL_GAS, ALL_GAS, 200_000, 200_000, 50_000, 3_000, 0])
            scheme = choose([CALL, CALL, CALLCODE, DELEGATECALL, STATICCALL])
            return call_to(self.target(), self.input(), kind=scheme, value=self.value(), gas=gas)
        if kind < 0.68 and depth < 2:
            code, salt = self.init_code(depth + 1), choose([[], [self.random.randrange(3)]])
            return store(code) + push(self.value(), 0, len(code), *salt) + (b"\xf5\x50" if salt else b"\xf0\x50")
        if kind < 0.9:
            return log(*(self.random.getrandbits(256) for _ in range(self.random.randrange(5))), size=choose([0, 7, 64]))
        return push(self.random.randrange(3), self.random.randrange(3)) + choose([b"\x55", b"\x5d"])

    def failure(self) -> bytes:
        return self.random.choice(
            [
                finish(b"", revert=True),
                finish(self.random.randbytes(36), revert=True),
                finish(error_string(b"refused"), revert=True),
                finish(encode_call("Panic(uint256)", 0x11), revert=True),
                b"\xfe",
                b"\x0c",  # An undefined opcode.
                b"\x50",  # A stack underflow.
                push(0xFFFF) + b"\x56",  # A jump to nowhere.
                push(2**32) + b"\x51",  # Too much memory.
                push(0, 5_000, 1) + b"\x3e",  # A read beyond the return data.
            ]
        )

    def ending(self) -> bytes:
        kind = self.random.random()
        if kind < 0.25:
            return self.failure()
        return push(self.target()) + b"\xff" if kind < 0.37 else finish(self.input())

    def sometimes(self, code: bytes) -> bytes:
        """Returns code that skips `code` if a random bit of the call data is set."""
        condition = push(0) + b"\x35" + push(1 << self.random.randrange(224, 256)) + b"\x16"
        return condition + b"\x61" + (len(code) + 3).to_bytes(2, "big") + b"\x58\x01\x57" + code + b"\x5b"

    def program(self, depth: int) -> bytes:
        actions = [self.action(depth) for _ in range(self.random.randrange(1, 6 - 2 * depth))]
        parts = [self.sometimes(one) if self.random.random() < 0.3 else one for one in actions]
        return b"".join(parts) + self.sometimes(self.ending()) + self.ending()

    def init_code(self, depth: int) -> bytes:
        actions = b"".join(self.action(depth) for _ in range(self.random.randrange(3)))
        kind = self.random.random()
        if kind < 0.25:
            too_large = push(0, 24_577) + b"\xf3"
            return actions + self.random.choice([self.ending(), self.failure(), finish(b"\xef"), too_large])
        return actions + finish(self.program(depth))
