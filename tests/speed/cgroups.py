"""Runs programs in new Linux control groups that limit their memory, as a container does."""

import os
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

ROOT = Path("/sys/fs/cgroup")


def default_parent() -> Path:
    """Returns this process's memory group with cgroup v1. With v2, a group that has processes cannot limit others, so it is the root."""
    for line in Path("/proc/self/cgroup").read_text().splitlines():
        _, controllers, group = line.split(":", 2)
        if "memory" in controllers.split(","):
            return ROOT / "memory" / group.lstrip("/")
    return ROOT


@contextmanager
def limited(parent: Path, name: str, limit_bytes: int) -> Iterator[Path]:
    """Creates a group without swap, and removes it at the end. Its processes must have ended by then."""
    group = parent / f"quorate-{os.getpid()}-{name}"
    group.mkdir()
    try:
        is_v1 = (group / "memory.limit_in_bytes").exists()
        (group / ("memory.limit_in_bytes" if is_v1 else "memory.max")).write_text(str(limit_bytes))
        swap = group / ("memory.swappiness" if is_v1 else "memory.swap.max")
        if swap.exists():
            swap.write_text("0")
        yield group
    finally:
        with suppress(FileNotFoundError):
            group.rmdir()


def inside(group: Path, command: Sequence[object]) -> list[object]:
    """Returns a command that starts in the group. Moving a running process would leave its memory charged elsewhere."""
    return ["sh", "-c", 'echo $$ > "$0" && exec "$@"', group / "cgroup.procs", *command]
