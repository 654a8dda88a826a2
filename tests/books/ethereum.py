"""Ethereum transactions and contract code for test accounts, with only the standard library. It is not constant-time."""

import struct

CREATE2_FACTORY = "0x4e59b44847b379578588920ca78fbf26c0b4956c"
#: The init code of a contract that logs its input and pays each pair of address and amount in it. The contract reverts with
#: its input if that is not a whole number of pairs.
PAYER = bytes.fromhex(
    "60348060095f395ff3365f5f376040360615600f57365ffd5b365fa0365f555f5b803611601f57005b5f5f5f5f846020013585355af150604001601756"
)
#: The init code of a contract that reads triples of token, address and amount, and calls each token's `transfer`.
TOKEN_PAYER = bytes.fromhex(
    "60328060095f395ff363a9059cbb5f525f5b803611601057005b6040816020016020375f5f6044601c5f85355af1602b575f5ffd5b606001600856"
)
#: Init code that destroys the new contract together with its balance.
BURNER = bytes.fromhex("30ff")

PRIME = 2**256 - 2**32 - 977
ORDER = 0xFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFEBAAEDCE6AF48A03BBFD25E8CD0364141
BASE = (
    0x79BE667EF9DCBBAC55A06295CE870B07029BFCDB2DCE28D959F2815B16F81798,
    0x483ADA7726A3C4655DA4FBFC0E1108A8FD17B448A68554199C47D08FFB10D4B8,
)
RATE_BYTES = 136


def _rotate(lane: int, bits: int) -> int:
    return (lane << bits % 64 | lane >> 64 - bits % 64) % 2**64


def _permute(lanes: list[int]) -> list[int]:
    register = 1
    for _ in range(24):
        parity = [lanes[x] ^ lanes[x + 5] ^ lanes[x + 10] ^ lanes[x + 15] ^ lanes[x + 20] for x in range(5)]
        lanes = [lane ^ parity[(at - 1) % 5] ^ _rotate(parity[(at + 1) % 5], 1) for at, lane in enumerate(lanes)]
        x, y, carried = 1, 0, lanes[1]
        for turn in range(1, 25):
            x, y = y, (2 * x + 3 * y) % 5
            carried, lanes[x + 5 * y] = lanes[x + 5 * y], _rotate(carried, turn * (turn + 1) // 2)
        lanes = [lane ^ ~lanes[at // 5 * 5 + (at + 1) % 5] & lanes[at // 5 * 5 + (at + 2) % 5] for at, lane in enumerate(lanes)]
        for bit in range(7):
            lanes[0] ^= (register & 1) << 2**bit - 1
            register = (register << 1 ^ (register >> 7) * 0x71) % 256
    return lanes


def keccak(data: bytes) -> bytes:
    """Returns the Keccak-256 hash, whose padding differs from that of SHA3-256."""
    padded = bytearray(data + b"\x01" + bytes(-(len(data) + 1) % RATE_BYTES))
    padded[-1] |= 0x80
    lanes = [0] * 25
    for block in struct.iter_unpack("<17Q", padded):
        lanes = _permute([lane ^ word for lane, word in zip(lanes, block + (0,) * 8)])
    return struct.pack("<4Q", *lanes[:4])


def _add(a: tuple[int, int], b: tuple[int, int]) -> tuple[int, int]:
    slope = 3 * a[0] ** 2 * pow(2 * a[1], -1, PRIME) if a == b else (b[1] - a[1]) * pow(b[0] - a[0], -1, PRIME)
    x = (slope**2 - a[0] - b[0]) % PRIME
    return x, (slope * (a[0] - x) - a[1]) % PRIME


def _times_base(scalar: int) -> tuple[int, int]:
    point = BASE
    for bit in f"{scalar:b}"[1:]:
        point = _add(point, point)
        if bit == "1":
            point = _add(point, BASE)
    return point


def _shortest(number: int) -> bytes:
    return number.to_bytes((number.bit_length() + 7) // 8, "big")


def _prefixed(payload: bytes, base: int) -> bytes:
    length = _shortest(len(payload))
    return (bytes([base + len(payload)]) if len(payload) < 56 else bytes([base + 55 + len(length)]) + length) + payload


def _rlp_list(*items: int | bytes) -> bytes:
    strings = [_shortest(item) if isinstance(item, int) else item for item in items]
    return _prefixed(b"".join(one if len(one) == 1 and one[0] < 0x80 else _prefixed(one, 0x80) for one in strings), 0xC0)


def account_of(address: str) -> str:
    """Returns the account of a wallet or contract, in hexadecimal."""
    return b"quorate/evm/".hex() + address[2:]


def payments(pairs: list[tuple[str, int]]) -> bytes:
    """Returns the input with which `PAYER` pays these amounts to these addresses."""
    return b"".join(int(address, 16).to_bytes(32, "big") + amount.to_bytes(32, "big") for address, amount in pairs)


def token_of(asset: str) -> str:
    """Returns the ERC-20 address of an asset."""
    return "0xffffffff" + asset[:32]


def words(*values: str | int) -> bytes:
    """Returns the ABI encoding of addresses and numbers."""
    return b"".join((int(value, 16) if isinstance(value, str) else value).to_bytes(32, "big") for value in values)


def calldata(signature: str, *arguments: str | int) -> bytes:
    """Returns the input that calls a function with addresses and numbers."""
    return keccak(signature.encode())[:4] + words(*arguments)


def bequest(heir: str) -> bytes:
    """Returns init code that destroys the new contract and forces its balance on an address."""
    return b"\x73" + bytes.fromhex(heir[2:]) + b"\xff"


class Wallet:
    """A secp256k1 key. `address` is its Ethereum address in lower case."""

    def __init__(self, secret: bytes) -> None:
        self._secret = secret
        x, y = _times_base(int.from_bytes(secret, "big"))
        self.address = "0x" + keccak((x << 256 | y).to_bytes(64, "big"))[12:].hex()

    def created(self, nonce: int) -> str:
        """Returns the address of the contract that the transaction with this nonce creates."""
        return "0x" + keccak(_rlp_list(bytes.fromhex(self.address[2:]), nonce))[12:].hex()

    def deploy(self, chain: str, evm_chain_id: int, nonce: int, value: int, code: bytes) -> bytes:
        """Signs a legacy transaction that creates a contract, and returns its native wrapper."""
        gas = 300_000
        fields: tuple[int | bytes, ...] = (nonce, 0, gas, b"", value, code)
        digest = keccak(_rlp_list(*fields, evm_chain_id, 0, 0))
        once = int.from_bytes(keccak(self._secret + digest), "big") % ORDER
        r, y = _times_base(once)
        s = (int.from_bytes(digest, "big") + r * int.from_bytes(self._secret, "big")) * pow(once, -1, ORDER) % ORDER
        raw = _rlp_list(*fields, 35 + 2 * evm_chain_id + (y + (2 * s > ORDER)) % 2, r, min(s, ORDER - s))
        # The wrapper has no expiry and no sponsor, one step of type 96 without an actor, and one witness of kind 5.
        head = bytes.fromhex(chain[:8] + account_of(self.address)) + struct.pack("<QQBIBBQI", nonce, 0, 0, 1, 0, 96, gas, len(raw))
        return head + raw + struct.pack("<IB", 1, 5)
