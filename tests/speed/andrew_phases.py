"""The five phases of the Andrew benchmark, on a generated tree of 50 C files and 20 headers in 24 directories."""

import random
from collections.abc import Callable, Mapping
from functools import cache
from pathlib import Path, PurePosixPath

from nfs_client import Client
from processes import Failed, output_of

HEADERS, SOURCES = 20, 50


@cache
def source_tree() -> dict[str, bytes]:
    """Returns the content of each file by its relative path. The tree is the same in every run."""
    numbers = random.Random(1)
    directories = [f"d{index // 5}/e{index % 5}" for index in range(HEADERS)]
    files = {}
    for header, directory in enumerate(directories):
        files[f"{directory}/h.h"] = [
            f"static inline int h{header}_{k}(int x) {{ return x * {numbers.randrange(99)} + {k}; }}" for k in range(30)
        ]
    for source in range(SOURCES):
        header = source % HEADERS
        lines = ["#include <stdio.h>", "#include <string.h>", '#include "h.h"']
        for k in range(numbers.randrange(15, 45)):
            start = numbers.randrange(999)
            term = f"h{header}_{numbers.randrange(30)}(i) ^ {numbers.randrange(9999)}"
            lines.append(f"int g{source}_{k}(int x) {{ int s = {start}; for (int i = 0; i < x; i++) s += {term}; return s; }}")
        if source == 0:
            lines.append('int main(void) { printf("%d\\n", g0_0(3)); return 0; }')
        files[f"{directories[header]}/f{source}.c"] = lines
    return {path: "".join(f"{line}\n" for line in lines).encode() for path, lines in sorted(files.items())}


def require_same(found: Mapping[str, object], expected: Mapping[str, object]) -> None:
    """Fails if a server has returned other files, sizes or contents than were written."""
    if wrong := sorted(path for path in {*found, *expected} if found.get(path) != expected.get(path)):
        raise Failed(f"{len(wrong)} files are missing, unexpected or different on the server. The first is {wrong[0]}")


class Run:
    """One run of the benchmark in the new directory `top` of an export. `scratch` is a new local directory for the compiler."""

    def __init__(self, client: Client, top: str, scratch: Path) -> None:
        self.client, self.top, self.scratch = client, top, scratch
        self.sources = {f"{top}/{path}": content for path, content in source_tree().items()}
        #: The content of every file that the run has written, by its path.
        self.written: dict[str, bytes] = {}
        #: The output of the compiled program.
        self.output = ""
        scratch.mkdir()

    def phases(self) -> dict[str, Callable[[], None]]:
        """Returns the phases in their order, by name."""
        return {"mkdir": self.make_directories, "copy": self.copy, "stat": self.stat, "read": self.read, "compile": self.compile}

    def make_directories(self) -> None:
        """Creates the directories of the tree."""
        for directory in sorted({parent for path in source_tree() for parent in PurePosixPath(path).parents}):
            self.client.make_directory(str(self.top / directory))

    def copy(self) -> None:
        """Writes the sources and headers."""
        for path, content in self.sources.items():
            self.store(path, content)

    def stat(self) -> None:
        """Lists the tree, and requests the attributes of every file."""
        sizes = {path: self.client.size(path) for path in self.client.walk(self.top)}
        require_same(sizes, {path: len(content) for path, content in self.written.items()})

    def read(self) -> None:
        """Lists the tree, and reads every file."""
        verify(self.client, self.top, self.written)

    def compile(self) -> None:
        """Compiles, links and runs the program. Each step reads its inputs from the server, and writes its output there."""
        objects = []
        for source in (PurePosixPath(path) for path in self.sources if path.endswith(".c")):
            self.fetch(str(source.with_name("h.h")))
            local = self.fetch(str(source))
            output_of("gcc", "-O0", "-c", local, "-o", self.scratch / "output")
            objects.append(str(source.with_suffix(".o")))
            self.store(objects[-1], (self.scratch / "output").read_bytes())
        output_of("gcc", "-o", self.scratch / "output", *map(self.fetch, objects))
        self.store(f"{self.top}/prog", (self.scratch / "output").read_bytes(), 0o755)
        program = self.fetch(f"{self.top}/prog")
        program.chmod(0o755)
        self.output = output_of(program)

    def store(self, path: str, content: bytes, mode: int = 0o644) -> None:
        """Writes a file to the server, and records its content."""
        self.client.write(path, content, mode)
        self.written[path] = content

    def fetch(self, path: str) -> Path:
        """Copies a file from the server to the local directory, without a sync."""
        local = self.scratch / PurePosixPath(path).name
        # On ext4, closing a file that was truncated starts a write to the disk, which would delay the servers' syncs.
        local.unlink(missing_ok=True)
        local.write_bytes(self.client.read(path))
        return local


def verify(client: Client, top: str, expected: Mapping[str, bytes]) -> None:
    """Fails unless a directory on the server has exactly the expected files and contents."""
    require_same({path: client.read(path) for path in client.walk(top)}, expected)
