"""One instance of the WebAssembly core, and its memory."""

import ctypes
import mmap
import struct
import sys
from typing import Any, cast

import wasmtime

from ._files import MIB

INPUT_BYTES = 64 * 1024
#: The size of the smallest free block whose pages are returned to the system.
TRIMMED_BYTES = MIB


class Instance:
    """An instance of the module, which only one thread may use at a time."""

    def __init__(self, engine: wasmtime.Engine, module: wasmtime.Module) -> None:
        self._store = wasmtime.Store(engine)
        self._exports = wasmtime.Instance(self._store, module, []).exports(self._store)
        self._memory = cast("wasmtime.Memory", self._exports["memory"])
        self._capacity = self._input = 0
        self._view = self._map()

    @property
    def memory_bytes(self) -> int:
        """The size of the memory, which never shrinks."""
        return len(self._view)

    def _map(self) -> memoryview:
        """Returns the instance's memory. The view is valid until the memory grows."""
        return memoryview(self._memory.get_buffer_ptr(self._store)).cast("B")

    def _call(self, name: str, *arguments: int) -> Any:
        """Calls a function, and renews the view if the memory has grown."""
        try:
            return cast("wasmtime.Func", self._exports[name])(self._store, *arguments)
        finally:
            if self._memory.data_len(self._store) != len(self._view):
                self._view = self._map()

    def _reserve(self, capacity: int) -> None:
        self._capacity = 0
        self._input, self._capacity = self._call("reserve", capacity) & 0xFFFFFFFF, capacity

    def exchange(self, header: bytes, body: bytes) -> bytes:
        """Passes a frame in, and returns the frame that comes out."""
        frame = b"".join(((len(header) + 1 + len(body)).to_bytes(4, "little"), header, b"\n", body))
        if len(frame) > self._capacity:
            self._reserve(len(frame) + INPUT_BYTES)
        self._view[self._input : self._input + len(frame)] = frame
        self._call("exchange")
        start, length = struct.unpack_from("<II", self._view, self._input)
        return bytes(self._view[start : start + length])

    def trim(self) -> None:
        """Returns the pages of the memory's free parts to the system, which only Linux supports."""
        self._reserve(INPUT_BYTES)
        if sys.platform != "linux":
            return
        advise = ctypes.CDLL(None).madvise
        base = ctypes.addressof(self._memory.get_buffer_ptr(self._store))
        # Under this limit, a claim fails instead of growing the memory.
        self._store.set_limits(memory_size=self.memory_bytes)
        try:
            size = 1024 * MIB
            while size >= TRIMMED_BYTES:
                if offset := self._call("claim", size) & 0xFFFFFFFF:
                    first_page = offset + -offset % mmap.PAGESIZE
                    advise(ctypes.c_void_p(base + first_page), ctypes.c_size_t(size - mmap.PAGESIZE), mmap.MADV_DONTNEED)
                else:
                    size //= 2
        finally:
            self._store.set_limits()
            self._call("release")

    def close(self) -> None:
        """Frees the memory, even if a traceback still refers to the instance."""
        self._view = memoryview(b"")
        self._store.close()
