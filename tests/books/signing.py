"""Ed25519 signing for test accounts, so that the scripts need only the standard library. It is not constant-time."""

import hashlib

PRIME = 2**255 - 19
ORDER = 2**252 + 27742317777372353535851937790883648493
D = -121665 * pow(121666, -1, PRIME) % PRIME
BASE_X = 15112221349535400772501151409588531511454012693041857206046113283949847762202
BASE_Y = 4 * pow(5, -1, PRIME) % PRIME

#: A point in the extended coordinates of RFC 8032.
Point = tuple[int, int, int, int]


def _add(a: Point, b: Point) -> Point:
    minus, plus = (a[1] - a[0]) * (b[1] - b[0]), (a[1] + a[0]) * (b[1] + b[0])
    t, z = 2 * a[3] * b[3] * D % PRIME, 2 * a[2] * b[2]
    e, f, g, h = (plus - minus) % PRIME, (z - t) % PRIME, (z + t) % PRIME, (plus + minus) % PRIME
    return e * f % PRIME, g * h % PRIME, f * g % PRIME, e * h % PRIME


_DOUBLINGS: list[Point] = [(BASE_X, BASE_Y, 1, BASE_X * BASE_Y % PRIME)]
while len(_DOUBLINGS) < 255:
    _DOUBLINGS.append(_add(_DOUBLINGS[-1], _DOUBLINGS[-1]))


def _times_base(scalar: int) -> bytes:
    point = (0, 1, 1, 0)
    for bit, doubling in enumerate(_DOUBLINGS):
        if scalar >> bit & 1:
            point = _add(point, doubling)
    inverse = pow(point[2], -1, PRIME)
    return (point[1] * inverse % PRIME | (point[0] * inverse % PRIME & 1) << 255).to_bytes(32, "little")


def _hash(data: bytes) -> int:
    return int.from_bytes(hashlib.sha512(data).digest(), "little") % ORDER


class Key:
    """A signing key. `public` is the public key in hexadecimal."""

    def __init__(self, seed: bytes) -> None:
        digest = hashlib.sha512(seed).digest()
        self._scalar = int.from_bytes(digest[:32], "little") & (2**254 - 8) | 2**254
        self._prefix = digest[32:]
        self.public = _times_base(self._scalar).hex()

    def sign(self, message: bytes) -> bytes:
        """Returns the signature of a message."""
        nonce = _hash(self._prefix + message)
        commitment = _times_base(nonce)
        challenge = _hash(commitment + bytes.fromhex(self.public) + message)
        return commitment + ((nonce + challenge * self._scalar) % ORDER).to_bytes(32, "little")
