"""Runs the Rust SDK's WebAssembly module. `rpc/sdk/wasm` describes the frames that pass in and out."""

from __future__ import annotations

import contextlib
import functools
import itertools
import json
import os
import struct
import threading
import time
from datetime import date, datetime
from importlib import resources
from typing import Any, cast

import wasmtime

from .errors import InvalidInput, from_core

_compiling = threading.Lock()


@functools.cache
def _module() -> tuple[wasmtime.Engine, wasmtime.Module]:
    config = wasmtime.Config()
    # Without the cache, each process compiles the module again, which takes about a second.
    with contextlib.suppress(wasmtime.WasmtimeError):
        config.cache = True
    engine = wasmtime.Engine(config)
    return engine, wasmtime.Module(engine, resources.files("quorate").joinpath("core.wasm").read_bytes())


def _as_json(value: object) -> str:
    """Converts dates, addresses, and everything that has an address, for the JSON encoder."""
    if isinstance(value, datetime) and value.utcoffset() is None:
        raise InvalidInput(f"the time {value} has no time zone. Set its `tzinfo`")
    if isinstance(value, date):
        return value.isoformat()
    digits = getattr(getattr(value, "address", None), "hex", None)
    if not isinstance(digits, str):
        raise InvalidInput(f"a value of type {type(value).__name__} is not allowed here")
    return digits


_encode = json.JSONEncoder(separators=(",", ":"), default=_as_json).encode


class Core:
    """One instance of the module. Any thread can use it."""

    def __init__(self) -> None:
        with _compiling:
            engine, module = _module()
        self._store = wasmtime.Store(engine)
        exports = wasmtime.Instance(self._store, module, []).exports(self._store)
        self._memory = cast("wasmtime.Memory", exports["memory"])
        self._reserve = cast("wasmtime.Func", exports["reserve"])
        self._exchange = cast("wasmtime.Func", exports["exchange"])
        self._lock = threading.Lock()
        self._tasks = itertools.count()
        self._capacity = self._input = 0
        self._view = self._map()

    def _map(self) -> memoryview:
        """Returns the instance's memory. The view is valid until the memory grows."""
        return memoryview(self._memory.get_buffer_ptr(self._store)).cast("B")

    def _call(self, function: wasmtime.Func, *arguments: int) -> Any:
        """Calls a function, and renews the view if the memory has grown."""
        try:
            return function(self._store, *arguments)
        finally:
            if self._memory.data_len(self._store) != len(self._view):
                self._view = self._map()

    def exchange(self, task: int, fields: dict[str, Any], body: bytes = b"") -> tuple[dict[str, Any], bytes]:
        """Starts, resumes or cancels a task, and returns its next effect or its result."""
        clocks = {"task": task, "elapsed_ms": time.monotonic_ns() // 1_000_000, "unix_ms": time.time_ns() // 1_000_000}
        header = _encode(clocks | fields).encode()
        frame = b"".join(((len(header) + 1 + len(body)).to_bytes(4, "little"), header, b"\n", body))
        with self._lock:
            if len(frame) > self._capacity:
                capacity = max(2 * len(frame), 64 * 1024)
                self._input, self._capacity = self._call(self._reserve, capacity) & 0xFFFFFFFF, capacity
            self._view[self._input : self._input + len(frame)] = frame
            self._call(self._exchange)
            start, length = struct.unpack_from("<II", self._view, self._input)
            output = bytes(self._view[start : start + length])
        header, _, rest = output.partition(b"\n")
        return json.loads(header.decode()), rest

    def task(self, operation: str, arguments: dict[str, Any]) -> Task:
        """Starts an operation."""
        number = next(self._tasks)
        return Task(self, number, {"operation": operation, "arguments": arguments, "random": os.urandom(16).hex()})

    def run(self, operation: str, **arguments: Any) -> Any:
        """Runs an operation that needs no I/O."""
        return self.task(operation, arguments).result()


class Task:
    """A running operation. Whoever stops performing its effects must cancel it, so that it frees its nonces."""

    def __init__(self, core: Core, number: int, start: dict[str, Any]) -> None:
        self._core, self._number = core, number
        self.effect, self.body = core.exchange(number, start)

    @property
    def is_waiting(self) -> bool:
        """Whether the task waits for the result of `effect`."""
        return "done" not in self.effect and "error" not in self.effect

    def resume(self, result: dict[str, Any], body: bytes = b"") -> None:
        """Continues the task with the result of its effect."""
        self.effect, self.body = self._core.exchange(self._number, {"result": result}, body)

    def result(self) -> Any:
        """Returns the result of the finished task, or raises its error."""
        if "error" in self.effect:
            raise from_core(self.effect["error"])
        return self.effect["done"]

    def cancel(self) -> None:
        """Ends the task if it is still waiting."""
        if self.is_waiting:
            self._core.exchange(self._number, {})


@functools.cache
def shared() -> Core:
    """Returns the instance for operations that keep no state."""
    return Core()


def failure(error: BaseException) -> dict[str, Any]:
    """Returns the result of an effect that raised an exception."""
    return {"failure": f"{type(error).__name__}: {error}".encode(errors="replace").decode().removesuffix(": ")}


if hasattr(os, "register_at_fork"):
    # Another thread may have held the instance's lock at the time of the fork.
    os.register_at_fork(after_in_child=shared.cache_clear)
