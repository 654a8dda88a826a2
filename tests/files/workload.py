"""The random operations of one member in `model.py`."""

import errno
import random
import time
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial

from clients import Client, WebDav
from history import History, Write

#: The number of files that all members write, and of the directories whose only file, `anchor`, nobody changes.
DOCUMENTS, SHELVES = 6, 3
#: The sizes of versions. The largest has several chunks, which are uploaded before it is published.
PADDINGS = [0] * 6 + [300, 300, 5_000, 50_000]


@dataclass
class Workload:
    """One member's part of a round."""

    member: int
    directory: str
    history: History
    chance: random.Random
    #: The number of file operations, by protocol and outcome.
    counts: Counter[tuple[str, str]] = field(default_factory=Counter)
    private_names: int = 0

    def step(self, client: Client) -> None:
        """Runs one action, which is a few file operations through the same relay process."""
        actions: list[Callable[[Client, str], object]] = [self.read] * 8
        actions += [self.append, self.append, self.append, self.edit, self.edit, self.list_shelf, self.list_shelf]
        actions += [self.overwrite, self.save_by_rename, self.archive, self.compete, self.move_onto_ancestor]
        action = self.chance.choice(actions)
        path = f"{self.directory}/document-{self.chance.randrange(DOCUMENTS)}"
        try:
            try:
                action(client, path)
            except FileNotFoundError:
                self.write(client, "create", path, partial(client.create, path))
        except OSError as error:
            if error.errno not in (errno.ESTALE, errno.EEXIST):
                time.sleep(0.05)

    def counted[T](self, client: Client, operation: Callable[[], T]) -> T:
        """Runs a file operation and counts it."""
        outcome = "done"
        try:
            return operation()
        except OSError as error:
            outcome = errno.errorcode.get(error.errno or 0, "disconnected")
            raise
        finally:
            self.counts[type(client).__name__, outcome] += 1

    def new_write(self, client: Client, kind: str, path: str) -> Write:
        """Records a write before it is sent."""
        padding = None if kind == "append" else self.chance.choice(PADDINGS)
        return self.history.new_write(self.member, f"{type(client).__name__} {kind} {path}", padding)

    def write(self, client: Client, kind: str, path: str, send: Callable[[bytes], None]) -> None:
        """Sends a new write, and records its acknowledgement."""
        write = self.new_write(client, kind, path)
        self.counted(client, lambda: send(write.data))
        write.is_acknowledged = True

    def replacing(self, seen: set[bytes], replace: Callable[[], None]) -> None:
        """Runs an operation that may replace the writes in `seen`. One that is refused as a conflict must not."""
        try:
            replace()
        except OSError as error:
            if error.errno != errno.ESTALE:
                self.history.replaced.update(seen)
            raise
        self.history.replaced.update(seen)

    def private_name(self, kind: str) -> str:
        """Returns a path that no other action uses."""
        self.private_names += 1
        return f"{self.directory}/{kind}-{self.member}-{self.private_names}"

    def read(self, client: Client, path: str) -> set[bytes]:
        """Reads a file, and returns the writes in it."""
        data = self.counted(client, lambda: client.read(path))
        return self.history.parse(data, f"as {type(client).__name__} read it, {path}")

    def append(self, client: Client, path: str) -> None:
        """Appends a line."""
        self.write(client, "append", path, partial(client.append, path))

    def edit(self, client: Client, path: str) -> None:
        """Opens a file, reads it, and replaces it after a pause."""
        seen: set[bytes] = set()

        def think(new: bytes, old: bytes) -> bytes:
            seen.update(self.history.parse(old, f"as {type(client).__name__} edited it, {path}"))
            time.sleep(self.chance.random() / 100)
            return new

        self.replacing(seen, lambda: self.write(client, "edit", path, lambda new: client.edit(path, partial(think, new))))

    def overwrite(self, client: Client, path: str) -> None:
        """Reads a file, closes it, and writes it anew."""
        seen = self.read(client, path)
        self.replacing(seen, lambda: self.write(client, "overwrite", path, partial(client.overwrite, path)))

    def save_by_rename(self, client: Client, path: str) -> None:
        """Reads a file, and moves a temporary file over it."""
        seen, temporary = self.read(client, path), self.private_name("temporary")
        self.write(client, "save by rename", path, partial(client.create, temporary))
        self.replacing(seen, lambda: self.counted(client, lambda: client.rename(temporary, path)))

    def archive(self, client: Client, path: str) -> None:
        """Moves a file out of the way, as log rotation does, reads it there, and sometimes removes it."""
        archive = self.private_name("archive")
        self.counted(client, lambda: client.rename(path, archive))
        seen = self.read(client, archive)
        self.history.archived[archive] = (self.member, seen)
        if self.chance.random() < 0.3:
            self.replacing(seen, lambda: self.counted(client, lambda: client.remove(archive)))

    def compete(self, client: Client, _: str) -> None:
        """Creates a lock file whose name all members are trying at about the same time."""
        path = f"{self.directory}/lock-{len(self.history.winners)}"
        self.write(client, "create", path, partial(client.create, path))
        self.history.won(path)

    def list_shelf(self, client: Client, _: str, shelf: int | None = None) -> None:
        """Lists a directory, which must either fail or show its file."""
        path = f"{self.directory}/shelf-{self.chance.randrange(SHELVES) if shelf is None else shelf}"
        if "anchor" not in self.counted(client, lambda: client.names(path)):
            self.history.violations.append(f"{type(client).__name__} listed {path} without its file")

    def move_onto_ancestor(self, client: Client, path: str) -> None:
        """Asks WebDAV for a move that must be refused and change nothing. The kernel refuses it by itself."""
        if isinstance(client, WebDav):
            shelf = f"{self.directory}/shelf-{self.chance.randrange(SHELVES)}"
            self.counted(client, lambda: client.rename(f"{shelf}/anchor", shelf))
            self.history.violations.append(f"{shelf}/anchor was moved onto its own directory")
