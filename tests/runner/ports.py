"""Reserves a range of loopback ports for each script, so that scripts and whole runs can overlap."""

import contextlib
import socket

#: The Rust tests use ports from 12,000 and from 26,000, and a default devnet uses 26,600.
PORTS = range(20_000, 26_000)
PORTS_PER_SCRIPT = 500


def reserve() -> tuple[int, socket.socket]:
    """Returns the first port of a free range, and a listener on its last port that keeps others out until it is closed."""
    for first in PORTS[::PORTS_PER_SCRIPT]:
        last = first + PORTS_PER_SCRIPT - 1
        with contextlib.suppress(OSError), contextlib.ExitStack() as on_error:
            reservation = on_error.enter_context(socket.create_server(("127.0.0.1", last)))
            for port in range(first, last):
                socket.create_server(("127.0.0.1", port)).close()
            on_error.pop_all()
            return first, reservation
    raise SystemExit(f"no {PORTS_PER_SCRIPT} consecutive ports are free between {PORTS.start} and {PORTS.stop}")
