"""An NFS version 3 client on top of the synchronous API of libnfs, which caches no file data and no name lookups."""

import ctypes
import os
import stat
from collections.abc import Iterator
from ctypes import POINTER, byref, c_char_p, c_int, c_uint32, c_uint64, c_void_p
from functools import cache
from typing import Any, NamedTuple

from processes import Failed

#: libnfs 4 and 5. Version 6 has changed the order of the arguments of `nfs_read` and `nfs_write`.
LIBRARIES = ("libnfs.so.13", "libnfs.so.14")
#: The size of one read, which exceeds that of every file in the Andrew benchmark.
READ_BYTES = 2**20
#: The number of fields in `struct nfs_stat_64`, and the index of the size among them.
STAT_FIELDS, STAT_SIZE = 17, 7


class Export(NamedTuple):
    """An exported directory of an NFS server on 127.0.0.1."""

    path: str
    nfs_port: int
    mount_port: int


class Entry(ctypes.Structure):
    """The first fields of `struct nfsdirent`."""

    _fields_ = (("next", c_void_p), ("name", c_char_p), ("inode", c_uint64), ("type", c_uint32), ("mode", c_uint32))


#: The result type of each function, and the types of its arguments after the context.
SIGNATURES: dict[str, tuple[Any, ...]] = {
    "nfs_destroy_context": (None,),
    "nfs_get_error": (c_char_p,),
    "nfs_parse_url_dir": (c_void_p, c_char_p),
    "nfs_mount": (c_int, c_char_p, c_char_p),
    "nfs_mkdir": (c_int, c_char_p),
    "nfs_create": (c_int, c_char_p, c_int, c_int, c_void_p),
    "nfs_open": (c_int, c_char_p, c_int, c_void_p),
    "nfs_read": (c_int, c_void_p, c_uint64, c_void_p),
    "nfs_write": (c_int, c_void_p, c_uint64, c_char_p),
    "nfs_close": (c_int, c_void_p),
    "nfs_stat64": (c_int, c_char_p, c_void_p),
    "nfs_opendir": (c_int, c_char_p, c_void_p),
    "nfs_readdir": (POINTER(Entry), c_void_p),
    "nfs_closedir": (None, c_void_p),
}


@cache
def library() -> ctypes.CDLL:
    """Loads libnfs, and declares its functions."""
    for name in LIBRARIES:
        try:
            loaded = ctypes.CDLL(name)
        except OSError:
            continue
        loaded.nfs_init_context.restype = c_void_p
        for function, (result, *parameters) in SIGNATURES.items():
            getattr(loaded, function).restype = result
            getattr(loaded, function).argtypes = [c_void_p, *parameters]
        return loaded
    raise Failed(f"cannot load {' or '.join(LIBRARIES)}. Install libnfs 4 or 5, such as the Debian package libnfs13")


class Client:
    """A mounted export. Paths start with a slash and are relative to the export. Close the client after use."""

    def __init__(self, export: Export) -> None:
        self.context = library().nfs_init_context()
        self.buffer = ctypes.create_string_buffer(READ_BYTES)
        # Only a URL can set the ports, without which libnfs would ask rpcbind.
        options = f"version=3&nfsport={export.nfs_port}&mountport={export.mount_port}&auto-traverse-mounts=0&autoreconnect=0"
        url = f"nfs://127.0.0.1{export.path}?{options}"
        if not library().nfs_parse_url_dir(self.context, url.encode()):
            raise Failed(f"libnfs rejects the URL {url}")
        self.call("nfs_mount", export.path, b"127.0.0.1", export.path.encode())

    def close(self) -> None:
        """Closes the connection."""
        library().nfs_destroy_context(self.context)

    def call(self, function: str, path: str, *arguments: object) -> int:
        """Calls a function of libnfs, and fails if it returns an error. `path` is only for the message."""
        result: int = getattr(library(), function)(self.context, *arguments)
        if result < 0:
            reason = (library().nfs_get_error(self.context) or b"").decode(errors="replace")
            raise Failed(f"{function} has failed for {path}: {os.strerror(-result)}. {reason}")
        return result

    def make_directory(self, path: str) -> None:
        """Creates a directory."""
        self.call("nfs_mkdir", path, path.encode())

    def write(self, path: str, content: bytes, mode: int = 0o644) -> None:
        """Creates a file with CREATE and an unstable WRITE, and closes it, which sends COMMIT."""
        file = c_void_p()
        self.call("nfs_create", path, path.encode(), os.O_WRONLY, mode, byref(file))
        if self.call("nfs_write", path, file, len(content), content) != len(content):
            raise Failed(f"only a part of {path} was written")
        self.call("nfs_close", path, file)

    def read(self, path: str) -> bytes:
        """Returns the content of a file that is smaller than `READ_BYTES`."""
        file = c_void_p()
        self.call("nfs_open", path, path.encode(), os.O_RDONLY, byref(file))
        count = self.call("nfs_read", path, file, READ_BYTES, self.buffer)
        self.call("nfs_close", path, file)
        return ctypes.string_at(self.buffer, count)

    def size(self, path: str) -> int:
        """Requests the attributes of a file, and returns its size in bytes."""
        fields = (c_uint64 * STAT_FIELDS)()
        self.call("nfs_stat64", path, path.encode(), fields)
        return int(fields[STAT_SIZE])

    def walk(self, path: str) -> Iterator[str]:
        """Yields the paths of all files below a directory."""
        directory = c_void_p()
        self.call("nfs_opendir", path, path.encode(), byref(directory))
        modes = {}
        while entry := library().nfs_readdir(self.context, directory):
            modes[entry.contents.name.decode()] = entry.contents.mode
        library().nfs_closedir(self.context, directory)
        for name in sorted(modes.keys() - {".", ".."}):
            if stat.S_ISDIR(modes[name]):
                yield from self.walk(f"{path}/{name}")
            else:
                yield f"{path}/{name}"
