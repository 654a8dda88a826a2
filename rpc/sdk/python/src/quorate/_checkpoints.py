"""Stores the position of an event stream."""

import os
import re
from typing import Protocol

from . import _files
from .errors import InvalidInput


class Checkpoint(Protocol):
    """Durable storage for the position of an event stream."""

    def load(self) -> str | None:
        """Returns the stored cursor, or `None` if there is none yet."""

    def save(self, cursor: str) -> None:
        """Stores the cursor up to which the application has processed the events."""


class FileCheckpoint:
    """A checkpoint in a text file, which is replaced atomically. Use one file for each stream."""

    def __init__(self, path: _files.PathLike) -> None:
        """Uses the file at `path`, which need not exist yet. Its directory must exist."""
        self._path = path

    def load(self) -> str | None:
        """Returns the stored cursor, or `None` if the file does not exist."""
        # Without the directory, each run would deliver the first event again, and then fail to save.
        if not os.path.lexists(self._path) and os.path.isdir(os.path.dirname(self._path) or "."):
            return None
        cursor = _files.read(self._path, 4096).decode("utf-8-sig", errors="replace").strip()
        if not re.fullmatch(r"[0-9]+(\.[0-9]+)?", cursor):
            raise InvalidInput(f"{os.fspath(self._path)} is not a checkpoint file. It was not changed")
        return cursor

    def save(self, cursor: str) -> None:
        """Replaces the file with one that holds this cursor."""
        _files.replace(self._path, f"{cursor}\n".encode())
