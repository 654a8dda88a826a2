"""Searches the files and the memory of the test's own processes for secrets. It needs Linux."""

import hashlib
import mmap
import re
from collections.abc import Iterable, Iterator
from pathlib import Path


def forms(seed: bytes) -> list[bytes]:
    """Returns the forms in which a program can hold an Ed25519 key: its seed, raw or in hex, and the expanded key's prefix."""
    return [seed, seed.hex().encode(), hashlib.sha512(seed).digest()[32:]]


def found_in(contents: Iterable[bytes], secrets: dict[str, list[bytes]]) -> set[str]:
    """Returns the names of the secrets of which any form occurs in any of the contents."""
    return {name for content in contents for name, all_forms in secrets.items() if any(form in content for form in all_forms)}


def files(directory: Path) -> Iterator[bytes]:
    """Yields the content of each file below a directory, in which a node may be running."""
    for path in directory.rglob("*"):
        try:
            if path.is_file():
                yield path.read_bytes()
        except FileNotFoundError:
            continue


def memory(pid: int) -> Iterator[bytes]:
    """Yields all writable memory that a process has touched, which includes its heap, stacks and environment."""
    process = Path(f"/proc/{pid}")
    regions = re.findall(r"^(\w+)-(\w+) rw", (process / "maps").read_text(), re.MULTILINE)
    with (process / "mem").open("rb", 0) as content, (process / "pagemap").open("rb", 0) as pagemap:
        for start, end in regions:
            first, last = int(start, 16) // mmap.PAGESIZE, int(end, 16) // mmap.PAGESIZE
            pagemap.seek(8 * first)
            # The two highest bits of a page's entry are set if it is in memory or swapped out.
            for pages in re.finditer(rb"[\x40-\xff]+", pagemap.read(8 * (last - first))[7::8]):
                content.seek((first + pages.start()) * mmap.PAGESIZE)
                try:
                    yield content.read(len(pages[0]) * mmap.PAGESIZE)
                except OSError:
                    # The process has released these pages meanwhile.
                    continue


def has_library(pid: int, name: str) -> bool:
    """Returns whether a process has mapped a library whose path contains `name`."""
    return name in Path(f"/proc/{pid}/maps").read_text()
