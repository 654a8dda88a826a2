"""Reads files within a size limit, and writes them atomically."""

import os
from contextlib import suppress
from pathlib import Path

from .errors import InvalidInput

#: The path of a file.
PathLike = str | os.PathLike[str]

MIB = 1024 * 1024


def read(path: PathLike, limit: int) -> bytes:
    """Returns the bytes of a file that has at most `limit` of them."""
    try:
        with open(path, "rb") as file:
            content = file.read(limit + 1)
    except OSError as error:
        raise InvalidInput(f"cannot read {os.fspath(path)[:200]!r}: {error.strerror}") from error
    if len(content) > limit:
        raise InvalidInput(f"{os.fspath(path)} is longer than {limit} bytes. Check that this is the right file")
    return content


def create(path: PathLike, content: bytes, mode: int) -> None:
    """Writes a new file, and removes it again if that fails. It raises `OSError`."""
    descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL | getattr(os, "O_BINARY", 0), mode)
    try:
        with open(descriptor, "wb") as file:
            file.write(content)
            file.flush()
            os.fsync(file.fileno())
    except OSError:
        with suppress(OSError):
            os.unlink(path)
        raise


def replace(path: PathLike, content: bytes) -> None:
    """Writes a file so that a crash leaves either the old or the new content. Only its owner can read it."""
    target = Path(path).resolve()
    temporary = target.with_name(f".quorate-{os.urandom(8).hex()}")
    try:
        create(temporary, content, 0o600)
        os.replace(temporary, target)
    except OSError as error:
        with suppress(OSError):
            temporary.unlink()
        raise InvalidInput(f"cannot write {target}: {error.strerror}") from error
