"""Records the NFS calls that a server receives and the syncs that it makes, to check when it acknowledges a change."""

import re
import socket
import struct
import threading
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from typing import NamedTuple

from processes import Sandbox, stop

#: The procedures of NFS version 3, in the order of their numbers (RFC 1813).
PROCEDURES = (
    *("NULL", "GETATTR", "SETATTR", "LOOKUP", "ACCESS", "READLINK", "READ", "WRITE", "CREATE", "MKDIR", "SYMLINK"),
    *("MKNOD", "REMOVE", "RMDIR", "RENAME", "LINK", "READDIR", "READDIRPLUS", "FSSTAT", "FSINFO", "PATHCONF", "COMMIT"),
)
#: The procedures whose reply promises that a change is durable. WRITE is absent because the client's writes are unstable.
DURABLE = {"SETATTR", "CREATE", "MKDIR", "SYMLINK", "MKNOD", "REMOVE", "RMDIR", "RENAME", "LINK", "COMMIT"}
#: The bit of a fragment's header that ends an RPC record (RFC 5531, section 11).
LAST_FRAGMENT = 1 << 31
#: A successful sync in the output of `strace -ttt -T`, with its start and its duration in seconds.
SYNC_LINE = re.compile(r"^([\d.]+) f(?:data)?sync\(\d+\) += 0 <([\d.]+)>$", re.MULTILINE)


class Event(NamedTuple):
    """An NFS call, named after its procedure, or a sync, named after its process. Times are Unix times in seconds."""

    name: str
    began: float
    ended: float


def records(source: socket.socket) -> Iterator[bytes]:
    """Yields the RPC records that arrive on a socket, with their fragment headers, until it is closed."""
    record = b""
    with source.makefile("rb") as stream:
        while len(header := stream.read(4)) == 4:
            marker = int.from_bytes(header, "big")
            record += header + stream.read(marker & ~LAST_FRAGMENT)
            if marker & LAST_FRAGMENT:
                yield record
                record = b""


@contextmanager
def recorded_calls(port: int, server_port: int) -> Iterator[list[Event]]:
    """Forwards one connection from a loopback port to an NFS server. Each call is in the list before its reply is forwarded."""
    calls: list[Event] = []
    pending: dict[bytes, tuple[str, float]] = {}

    def forward_replies(server: socket.socket, client: socket.socket) -> None:
        with suppress(OSError):
            for record in records(server):
                calls.append(Event(*pending.pop(record[4:8]), time.time()))
                client.sendall(record)
            client.shutdown(socket.SHUT_RDWR)

    def forward_calls() -> None:
        with suppress(OSError), listener.accept()[0] as client, socket.create_connection(("127.0.0.1", server_port)) as server:
            for end in (client, server):
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            threading.Thread(target=forward_replies, args=(server, client), daemon=True).start()
            for record in records(client):
                # The transaction id follows the fragment header, and the procedure is the sixth word of the call.
                pending[record[4:8]] = (PROCEDURES[struct.unpack_from(">I", record, 24)[0]], time.time())
                server.sendall(record)
            server.shutdown(socket.SHUT_RDWR)

    with socket.create_server(("127.0.0.1", port)) as listener:
        threading.Thread(target=forward_calls, daemon=True).start()
        yield calls


@contextmanager
def recorded_syncs(sandbox: Sandbox, pids: Sequence[int]) -> Iterator[list[Event]]:
    """Attaches strace to the processes. The list has their calls of fsync and fdatasync once the context has ended."""
    syncs: list[Event] = []
    tracers = []
    for pid in pids:
        command = ["strace", "-ff", "-ttt", "-T", "-e", "trace=fsync,fdatasync", "-o", sandbox.directory / f"syncs-{pid}", "-p", pid]
        tracers.append(sandbox.spawn(f"strace-{pid}", command))
        sandbox.wait_for_text(tracers[-1], f"strace-{pid}.log", " attached")
    yield syncs
    for pid, tracer in zip(pids, tracers):
        stop(tracer)
        for thread in sandbox.directory.glob(f"syncs-{pid}.*"):
            syncs += parse_syncs(str(pid), thread.read_text())


def parse_syncs(process: str, trace: str) -> list[Event]:
    """Returns the successful syncs in the trace of one thread."""
    return [Event(process, float(began), float(began) + float(seconds)) for began, seconds in SYNC_LINE.findall(trace)]


def syncers(call: Event, syncs: Sequence[Event]) -> int:
    """Returns the number of processes that began and completed a sync between a call's request and its reply."""
    return len({sync.name for sync in syncs if call.began <= sync.began and sync.ended <= call.ended})
