"""The same file operations over FUSE, WebDAV and NFS. Each raises `OSError` if it is not acknowledged."""

import errno
import http.client
import os
import urllib.parse
from collections.abc import Callable
from pathlib import Path
from typing import Protocol
from xml.etree import ElementTree

import nfs
from network import LOGIN

#: Receives the bytes that an editor has read, and returns those that it saves.
Edit = Callable[[bytes], bytes]


class Client(Protocol):
    """One member's access to the folder. Paths have no leading slash."""

    def read(self, path: str) -> bytes:
        """Reads a file."""

    def names(self, path: str) -> list[str]:
        """Lists a directory."""

    def create(self, path: str, data: bytes) -> None:
        """Creates a file that must not exist."""

    def append(self, path: str, data: bytes) -> None:
        """Appends to a file."""

    def edit(self, path: str, edit: Edit) -> None:
        """Reads a file and replaces its bytes, through one descriptor, handle or entity tag."""

    def overwrite(self, path: str, data: bytes) -> None:
        """Truncates a file and writes it, without a precondition."""

    def rename(self, old: str, new: str) -> None:
        """Moves a name, and replaces whatever has the new one."""

    def remove(self, path: str) -> None:
        """Removes a file."""


class Mount:
    """A client of a FUSE mount."""

    def __init__(self, place: Path) -> None:
        self.place = place

    def _write(self, path: str, flags: int, make: Callable[[int], bytes]) -> None:
        descriptor = os.open(self.place / path, flags, 0o644)
        try:
            data = make(descriptor)
            if os.write(descriptor, data) != len(data):
                raise OSError(errno.EIO, "short write")
        finally:
            os.close(descriptor)

    def read(self, path: str) -> bytes:
        return (self.place / path).read_bytes()

    def names(self, path: str) -> list[str]:
        return os.listdir(self.place / path)

    def create(self, path: str, data: bytes) -> None:
        self._write(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, lambda _: data)

    def append(self, path: str, data: bytes) -> None:
        self._write(path, os.O_WRONLY | os.O_CREAT | os.O_APPEND, lambda _: data)

    def edit(self, path: str, edit: Edit) -> None:
        def truncate(descriptor: int) -> bytes:
            data = edit(os.pread(descriptor, os.fstat(descriptor).st_size + 1, 0))
            os.ftruncate(descriptor, 0)
            return data

        self._write(path, os.O_RDWR, truncate)

    def overwrite(self, path: str, data: bytes) -> None:
        self._write(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, lambda _: data)

    def rename(self, old: str, new: str) -> None:
        os.rename(self.place / old, self.place / new)

    def remove(self, path: str) -> None:
        os.unlink(self.place / path)


class WebDav:
    """A WebDAV client. It cannot be shared between threads."""

    def __init__(self, url: str) -> None:
        self.url = url
        self.connection = http.client.HTTPConnection(urllib.parse.urlsplit(url).netloc, timeout=120)

    def ask(self, method: str, path: str, body: bytes = b"", **headers: str) -> tuple[bytes, str]:
        """Sends a request, and returns the response's body and entity tag."""
        headers = {name.replace("_", "-"): value for name, value in headers.items()} | {"Authorization": LOGIN}
        try:
            self.connection.request(method, "/" + urllib.parse.quote(path), body, headers)
            response = self.connection.getresponse()
            data = response.read()
        except (OSError, http.client.HTTPException) as error:
            self.connection.close()
            raise ConnectionResetError(str(error)) from error
        if response.status >= 300 or (response.status == 207 and method != "PROPFIND"):
            number = {404: errno.ENOENT, 409: errno.ESTALE, 412: errno.ESTALE}.get(response.status, errno.EIO)
            raise OSError(number, f"{response.status} {data[:200]!r}")
        return data, response.headers.get("ETag", "")

    def read(self, path: str) -> bytes:
        return self.ask("GET", path)[0]

    def names(self, path: str) -> list[str]:
        links = ElementTree.fromstring(self.ask("PROPFIND", path + "/", Depth="1")[0]).iter("{DAV:}href")
        paths = [urllib.parse.unquote(link.text or "").strip("/") for link in links]
        return [one.rpartition("/")[2] for one in paths if one != path]

    def create(self, path: str, data: bytes) -> None:
        self.ask("PUT", path, data, If_None_Match="*")

    def append(self, path: str, data: bytes) -> None:
        self.edit(path, lambda old: old + data)

    def edit(self, path: str, edit: Edit) -> None:
        old, tag = self.ask("GET", path)
        self.ask("PUT", path, edit(old), If_Match=tag)

    def overwrite(self, path: str, data: bytes) -> None:
        self.ask("PUT", path, data)

    def rename(self, old: str, new: str) -> None:
        self.ask("MOVE", old, Destination=self.url + urllib.parse.quote(new), Overwrite="T")

    def remove(self, path: str) -> None:
        self.ask("DELETE", path)


class Nfs:
    """An NFS client. It cannot be shared between threads."""

    def __init__(self, port: int, path: str) -> None:
        self.server = nfs.Connection(port, path)

    def _write(self, handle: bytes, offset: int, data: bytes) -> None:
        self.server.write(handle, offset, data)
        self.server.commit(handle)

    def read(self, path: str) -> bytes:
        return self.server.read(self.server.lookup(path))

    def names(self, path: str) -> list[str]:
        return self.server.names(path)

    def create(self, path: str, data: bytes) -> None:
        self._write(self.server.create(path), 0, data)

    def append(self, path: str, data: bytes) -> None:
        handle = self.server.lookup(path)
        self._write(handle, self.server.size(handle), data)

    def edit(self, path: str, edit: Edit) -> None:
        handle = self.server.lookup(path)
        data = edit(self.server.read(handle))
        self.server.write(handle, 0, data)
        self.server.truncate(handle, len(data))

    def overwrite(self, path: str, data: bytes) -> None:
        handle = self.server.lookup(path)
        self.server.truncate(handle, 0)
        try:
            self._write(handle, 0, data)
        except OSError as error:
            raise OSError(errno.EIO, "the file was truncated, but not written") from error

    def rename(self, old: str, new: str) -> None:
        self.server.call(nfs.RENAME, self.server.place(old) + self.server.place(new))

    def remove(self, path: str) -> None:
        self.server.call(nfs.REMOVE, self.server.place(path))
