"""Three members of etcd, and a minimal gRPC client whose requests are encoded in advance so that it needs little CPU time."""

import os
import select
import socket
import struct
import time
from pathlib import Path
from typing import Any

import method
from method import Figures
from processes import Failed, Http, Sandbox, require_free_ports, until

MEMBERS = 3
CONNECTIONS = 4
KEY_BYTES = 32
#: The types of HTTP/2 frames.
DATA, HEADERS, RESET, SETTINGS, PING, GOAWAY, WINDOW_UPDATE = 0, 1, 3, 4, 6, 7, 8
#: The flags of HTTP/2 frames.
END_STREAM, ACKNOWLEDGED, END_HEADERS = 1, 1, 4
FRAME_HEADER_BYTES = 9
REQUEST_HEADERS = [
    (b":path", b"/etcdserverpb.KV/Put"),
    (b":authority", b"localhost"),
    (b"content-type", b"application/grpc"),
    (b"te", b"trailers"),
]


def frame(kind: int, flags: int, stream: int, payload: bytes = b"") -> bytes:
    """Encodes an HTTP/2 frame."""
    return len(payload).to_bytes(3, "big") + struct.pack(">BBI", kind, flags, stream) + payload


def field(number: int, value: bytes) -> bytes:
    """Encodes a protobuf field of less than 16 KiB."""
    size = [len(value)] if len(value) < 128 else [len(value) & 127 | 128, len(value) >> 7]
    return bytes([number << 3 | 2, *size]) + value


def put() -> bytes:
    """Encodes a gRPC message that puts a random value at a random key."""
    message = field(1, os.urandom(KEY_BYTES)) + field(2, os.urandom(method.TRANSACTION_BYTES - KEY_BYTES))
    return b"\0" + struct.pack(">I", len(message)) + message


PUTS = [put() for _ in range(method.KEYS)]


class Connection:
    """An HTTP/2 connection with any number of concurrent calls of `KV.Put`."""

    def __init__(self, connected: socket.socket) -> None:
        self.socket = connected
        self.socket.sendall(
            b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(SETTINGS, 0, 0) + frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", 1 << 30))
        )
        self.stream, self.credit, self.unparsed = 1, 65535, b""
        self.pending, self.succeeded = 0, 0
        # The first call adds its headers to the HPACK table, and later calls refer to them.
        literals = (b"\x40" + bytes([len(name)]) + name + bytes([len(value)]) + value for name, value in REQUEST_HEADERS)
        self.headers = b"\x83\x86" + b"".join(literals)

    def fileno(self) -> int:
        """Returns the socket's descriptor, for `select`."""
        return self.socket.fileno()

    def send(self, count: int) -> None:
        """Starts up to `count` calls, as far as flow control allows."""
        frames: list[bytes] = []
        offset = self.fileno() * 251
        for _ in range(min(count, self.credit // len(PUTS[0]))):
            body = PUTS[(self.stream // 2 * 7 + offset) % method.KEYS]
            frames += frame(HEADERS, END_HEADERS, self.stream, self.headers), frame(DATA, END_STREAM, self.stream, body)
            self.headers = b"\x83\x86\xc1\xc0\xbf\xbe"
            self.stream += 2
            self.credit -= len(body)
            self.pending += 1
        self.socket.sendall(b"".join(frames))

    def receive(self) -> None:
        """Reads once from the socket, and counts the calls that have ended."""
        received = self.socket.recv(1 << 18)
        if not received:
            raise Failed("etcd has closed the connection")
        data, start = self.unparsed + received, 0
        while len(data) >= (end := start + FRAME_HEADER_BYTES + int.from_bytes(data[start : start + 3], "big")):
            kind, flags, payload = data[start + 3], data[start + 4], start + FRAME_HEADER_BYTES
            # A call that fails has trailers, but no message.
            if kind == DATA:
                self.succeeded += 1
            elif kind == HEADERS and flags & END_STREAM:
                self.pending -= 1
            elif kind == WINDOW_UPDATE and data[start + 5 : payload] == bytes(4):
                self.credit += int.from_bytes(data[payload:end], "big")
            elif kind in (SETTINGS, PING) and not flags & ACKNOWLEDGED:
                self.socket.sendall(frame(kind, ACKNOWLEDGED, 0, data[payload:end] if kind == PING else b""))
            elif kind in (GOAWAY, RESET):
                raise Failed(f"etcd has aborted a call or the connection: {data[payload:end]!r}")
            start = end
        self.unparsed = data[start:]


class Cluster:
    """A running cluster with default settings, so that every put is synced."""

    def __init__(self, sandbox: Sandbox, program: Path, port: int) -> None:
        require_free_ports(range(port, port + 2 * MEMBERS))
        url = "http://127.0.0.1:{}".format
        ports = range(port, port + 2 * MEMBERS, 2)
        members = ",".join(f"etcd-{client}={url(client + 1)}" for client in ports)
        self.pids = []
        for client in ports:
            name = f"etcd-{client}"
            command = [program, "--name", name, "--data-dir", sandbox.directory / name, "--initial-cluster", members]
            command += ["--listen-client-urls", url(client), "--advertise-client-urls", url(client), "--log-level", "error"]
            command += ["--listen-peer-urls", url(client + 1), "--initial-advertise-peer-urls", url(client + 1)]
            self.pids.append(sandbox.spawn(name, command).pid)
        self.leader = until("etcd has a leader", lambda: next(filter(is_leader, ports), None))

    def connect(self) -> Connection:
        """Connects to the leader."""
        connected = socket.create_connection(("127.0.0.1", self.leader), timeout=method.STALL_SECONDS)
        connected.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return Connection(connected)

    def require_stored(self, acknowledged: int) -> None:
        """Fails unless the cluster has stored exactly this number of puts."""
        stored = int(status(self.leader)["header"]["revision"]) - 1
        if stored != acknowledged:
            raise Failed(f"etcd has stored {stored} puts, but {acknowledged} were expected")


def status(port: int) -> Any:
    """Returns a member's status."""
    return Http(port).json("/v3/maintenance/status", b"{}")


def is_leader(port: int) -> bool:
    """Checks whether a member is the leader."""
    found = status(port)
    return "leader" in found and found["leader"] == found["header"]["member_id"]


class Puts:
    """A closed loop of puts."""

    def __init__(self, cluster: Cluster, in_flight: int) -> None:
        self.cluster, self.in_flight = cluster, in_flight
        self.connections = [cluster.connect() for _ in range(CONNECTIONS)]

    def run(self, seconds: float) -> None:
        """Sends a new put for each one that ends."""
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            for connection in self.connections:
                connection.send(self.in_flight // CONNECTIONS - connection.pending)
            for connection in select.select(self.connections, [], [], 0.01)[0]:
                connection.receive()

    def committed(self) -> int:
        """Returns the number of acknowledged puts."""
        return sum(connection.succeeded for connection in self.connections)

    def finish(self) -> None:
        """Waits for the pending puts, and compares the count with the cluster's revision."""
        for connection in self.connections:
            while connection.pending:
                connection.receive()
        self.cluster.require_stored(self.committed())


def peak(cluster: Cluster, seconds: float, in_flight: int) -> Figures:
    """Measures the peak rate of puts."""
    return method.peak(Puts(cluster, in_flight), seconds, cluster.pids)


def latency(cluster: Cluster, count: int) -> Figures:
    """Measures single puts that are sent to the leader."""
    connection = cluster.connect()

    def commit() -> None:
        connection.send(1)
        while connection.pending:
            connection.receive()

    figures = method.latency(lambda: commit, count)
    cluster.require_stored(method.WARM_UP_SINGLES + count)
    return figures
