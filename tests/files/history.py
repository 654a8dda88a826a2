"""Records what the members of `model.py` wrote and read, and checks that against the folder's consistency model.

Every write has a unique first line. An append is only that line, and a whole version may have more bytes after it.
"""

import random
import threading
from dataclasses import dataclass, field


@dataclass
class Write:
    """An append or a whole version."""

    member: int
    #: The protocol, the kind of operation and the path, for reports.
    description: str
    data: bytes
    is_append: bool
    is_acknowledged: bool = False


@dataclass
class History:
    """The operations of one round, which has a directory of its own."""

    writes: dict[bytes, Write] = field(default_factory=dict)
    #: The writes that a member had read before it replaced or removed their file.
    replaced: set[bytes] = field(default_factory=set)
    #: For each file that was moved to a name that nobody writes: the mover, and the writes that it read there.
    archived: dict[str, tuple[int, set[bytes]]] = field(default_factory=dict)
    #: The number of successful exclusive creations of each name that nobody removes.
    winners: dict[str, int] = field(default_factory=dict)
    violations: list[str] = field(default_factory=list)
    lock: threading.Lock = field(default_factory=threading.Lock)

    def new_write(self, member: int, description: str, padding: int | None) -> Write:
        """Returns a new version with `padding` more bytes, or an append if that is `None`."""
        with self.lock:
            line = f"write {len(self.writes)} of member {member}\n".encode()
            data = line + random.Random(line).randbytes(padding or 0)
            self.writes[line] = Write(member, description, data, padding is None)
            return self.writes[line]

    def describe(self, line: bytes) -> str:
        """Returns the text by which a report names a write."""
        return f"{line.decode().strip()} ({self.writes[line].description})"

    def parse(self, data: bytes, where: str) -> set[bytes]:
        """Returns the writes in a file, which must be at most one whole version, followed by whole appends."""
        found: set[bytes] = set()
        at = 0
        while at < len(data):
            line = data[at : data.find(b"\n", at) + 1]
            write = self.writes.get(line)
            if not write or not data.startswith(write.data, at) or (at > 0 and not write.is_append):
                self.violations.append(f"{where} has bytes that nobody wrote, from offset {at}: {data[at : at + 60]!r}")
                break
            if line in found:
                self.violations.append(f"{where} has {self.describe(line)} twice")
            found.add(line)
            at += len(write.data)
        return found

    def won(self, path: str) -> None:
        """Records a successful exclusive creation."""
        with self.lock:
            self.winners[path] = self.winners.get(path, 0) + 1
            if self.winners[path] > 1:
                self.violations.append(f"two exclusive creations of {path} have succeeded")

    def check_end(self, files: dict[str, bytes]) -> None:
        """Checks the files that the round has left, conflict copies included."""
        contents = {path: self.parse(data, f"at the end, {path}") for path, data in files.items()}
        kept = self.replaced.union(*contents.values())
        for line, write in self.writes.items():
            if write.is_acknowledged and line not in kept:
                self.violations.append(f"{self.describe(line)} was acknowledged and is lost")
        for path, (mover, seen) in self.archived.items():
            # As on a local disk, a write of the mover's own machine follows its file to the new name.
            for line in contents.get(path, set()) - seen:
                if self.writes[line].member != mover:
                    self.violations.append(f"{self.describe(line)} has landed in another file, {path}")
