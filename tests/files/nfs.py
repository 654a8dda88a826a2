"""A minimal NFSv3 client without a cache (RFC 1813 and RFC 5531), for kernels that have none."""

import os
import socket
import struct

NFS, MOUNT = 100003, 100005
GETATTR, SETATTR, LOOKUP, READ, WRITE, CREATE, REMOVE, RENAME, READDIR, COMMIT = 1, 2, 3, 6, 7, 8, 12, 14, 16, 21
#: The statuses of NFS are the error numbers of Linux, except this one.
STALE, ESTALE = 70, 116
ATTRIBUTES_BYTES = 84
TRANSFER_BYTES = 32 * 1024


def words(*numbers: int) -> bytes:
    """Encodes 32-bit numbers."""
    return struct.pack(f">{len(numbers)}I", *numbers)


def opaque(data: bytes) -> bytes:
    """Encodes bytes with their length."""
    return words(len(data)) + data + bytes(-len(data) % 4)


class Reply:
    """The part of a reply that is not decoded yet."""

    def __init__(self, data: bytes) -> None:
        self.data = data

    def take(self, count: int) -> bytes:
        """Returns the next bytes."""
        taken, self.data = self.data[:count], self.data[count + -count % 4 :]
        return taken

    def number(self, size: int = 4) -> int:
        """Returns the next number."""
        return int.from_bytes(self.take(size), "big")

    def opaque(self) -> bytes:
        """Returns the next bytes that have a length."""
        return self.take(self.number())

    def skip_attributes(self) -> None:
        """Skips optional attributes."""
        self.take(ATTRIBUTES_BYTES * self.number())


class Connection:
    """A connection to a server. Every method raises `OSError` for an error status."""

    def __init__(self, port: int, path: str) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=120)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input, self.calls = self.socket.makefile("rb"), 0
        self.root = self.call(1, opaque(path.encode()), MOUNT).opaque()

    def call(self, procedure: int, arguments: bytes, program: int = NFS) -> Reply:
        """Calls a procedure, and returns what follows the status of its reply."""
        self.calls += 1
        record = words(self.calls, 0, 2, program, 3, procedure, 0, 0, 0, 0) + arguments
        self.socket.sendall(words(1 << 31 | len(record)) + record)
        data, header = b"", 0
        while not header >> 31:
            header = int.from_bytes(self.input.read(4), "big")
            fragment = self.input.read(header & ~(1 << 31))
            if not fragment or len(fragment) < header & ~(1 << 31):
                raise ConnectionResetError("the NFS server has closed the connection")
            data += fragment
        reply = Reply(data)
        if reply.take(24) != words(self.calls, 1, 0, 0, 0, 0):
            raise RuntimeError(f"the NFS server has rejected procedure {procedure}")
        status = reply.number()
        if status:
            number = ESTALE if status == STALE else status
            raise OSError(number, os.strerror(number))
        return reply

    def lookup(self, path: str) -> bytes:
        """Returns the handle of a path."""
        return self.call(LOOKUP, self.place(path)).opaque() if path else self.root

    def place(self, path: str) -> bytes:
        """Encodes a path as its directory's handle and its last name."""
        directory, _, name = path.rpartition("/")
        return opaque(self.lookup(directory)) + opaque(name.encode())

    def size(self, handle: bytes) -> int:
        """Returns the size of a file."""
        return int.from_bytes(self.call(GETATTR, opaque(handle)).data[20:28], "big")

    def truncate(self, handle: bytes, size: int) -> None:
        """Sets the size of a file."""
        self.call(SETATTR, opaque(handle) + words(0, 0, 0, 1, 0, size, 0, 0, 0))

    def read(self, handle: bytes) -> bytes:
        """Reads a whole file."""
        data, is_end = b"", 0
        while not is_end:
            reply = self.call(READ, opaque(handle) + words(0, len(data), TRANSFER_BYTES))
            reply.skip_attributes()
            reply.number()
            is_end = reply.number()
            data += reply.opaque()
        return data

    def write(self, handle: bytes, offset: int, data: bytes) -> None:
        """Sends unstable writes."""
        for start in range(0, len(data), TRANSFER_BYTES):
            part = data[start : start + TRANSFER_BYTES]
            self.call(WRITE, opaque(handle) + words(0, offset + start, len(part), 0) + opaque(part))

    def commit(self, handle: bytes) -> None:
        """Makes the writes of a file stable."""
        self.call(COMMIT, opaque(handle) + words(0, 0, 0))

    def create(self, path: str) -> bytes:
        """Creates a file that must not exist, and returns its handle."""
        reply = self.call(CREATE, self.place(path) + words(2) + os.urandom(8))
        return reply.opaque() if reply.number() else self.lookup(path)

    def names(self, path: str) -> list[str]:
        """Lists a directory."""
        handle, position, is_end = self.lookup(path), bytes(16), 0
        names = []
        while not is_end:
            reply = self.call(READDIR, opaque(handle) + position + words(TRANSFER_BYTES))
            reply.skip_attributes()
            verifier = reply.take(8)
            while reply.number():
                reply.take(8)
                names.append(reply.opaque().decode())
                position = reply.take(8) + verifier
            is_end = reply.number()
        return names
