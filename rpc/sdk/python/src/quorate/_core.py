"""Runs the Rust SDK's WebAssembly module. `rpc/sdk/wasm` describes the frames that pass in and out."""

import contextlib
import functools
import itertools
import json
import logging
import os
import time
from datetime import date, datetime
from typing import Any

import wasmtime

from ._compiler import compiled
from ._files import MIB
from ._forks import ForkSafeLock
from ._instance import Instance
from .errors import InvalidInput, QuorateError, from_core

#: An instance whose memory has grown beyond this size gives it back.
KEPT_BYTES = 32 * MIB
#: The input after which a large instance looks for free memory again.
INPUT_BETWEEN_TRIMS = MIB

_compiling = ForkSafeLock()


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


def _header(task: int, fields: dict[str, Any]) -> bytes:
    clocks = {"task": task, "elapsed_ms": time.monotonic_ns() // 1_000_000, "unix_ms": time.time_ns() // 1_000_000}
    return _encode(clocks | fields).encode()


def _interrupted(cause: str) -> QuorateError:
    return QuorateError(f"the call was interrupted, because {cause}", {"retry_safe": False})


class Core:
    """One instance of the module. Any thread can use it, and so can a forked process."""

    def __init__(self, *, is_stateless: bool = False) -> None:
        """Creates an instance. A stateless one is replaced when it fails or grows large."""
        self._lock, self._is_stateless = ForkSafeLock(), is_stateless
        with _compiling:
            self._compiled = compiled()
            self._instance: Instance | None = Instance(*self._compiled)
        self._tasks = itertools.count()
        self._waiting: set[int] = set()
        self._process = os.getpid()
        self._is_running = False
        self._untrimmed_input = 0

    def exchange(self, task: int, fields: dict[str, Any], body: bytes = b"") -> tuple[dict[str, Any], bytes]:
        """Starts, resumes or cancels a task, and returns its next effect or its result."""
        header = _header(task, fields)
        with self._lock:
            if self._is_running:
                raise _interrupted("a signal handler or finalizer used the SDK during another call")
            try:
                self._is_running = True
                if self._process != os.getpid():
                    self._cancel_inherited_tasks()
                if "result" in fields and task not in self._waiting:
                    raise _interrupted("the process was forked, or another call ran out of memory")
                return self._advance(task, header, body)
            except wasmtime.Trap as trap:
                self._discard()
                raise _interrupted("the SDK's core has stopped, which usually means that it ran out of memory") from trap
            finally:
                self._is_running = False

    def _advance(self, task: int, header: bytes, body: bytes) -> tuple[dict[str, Any], bytes]:
        if self._instance is None:
            if not self._is_stateless:
                raise _interrupted("an earlier call ran out of memory. Create a new client")
            self._instance = Instance(*self._compiled)
        self._untrimmed_input += len(header) + len(body)
        self._waiting.add(task)
        line, _, rest = self._instance.exchange(header, body).partition(b"\n")
        effect = json.loads(line.decode())
        if "done" in effect or "error" in effect:
            self._waiting.remove(task)
            self._give_back_memory(self._instance)
        return effect, rest

    def _give_back_memory(self, instance: Instance) -> None:
        if instance.memory_bytes <= KEPT_BYTES:
            return
        if self._is_stateless and not self._waiting:
            self._discard()
        elif self._untrimmed_input > INPUT_BETWEEN_TRIMS:
            # A client keeps its instance, or else a node could make it forget the heights and validator sets that it has seen.
            self._untrimmed_input = 0
            instance.trim()

    def _cancel_inherited_tasks(self) -> None:
        """Frees the nonces of the parent's tasks, which nothing resumes in a forked process."""
        for task in list(self._waiting):
            self._advance(task, _header(task, {}), b"")
        self._process = os.getpid()

    def _discard(self) -> None:
        instance, self._instance = self._instance, None
        self._waiting.clear()
        if instance:
            instance.close()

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
        self._exchange(start, b"")

    def _exchange(self, fields: dict[str, Any], body: bytes) -> None:
        self.effect, self.body = self._core.exchange(self._number, fields, body)
        for warning in self.effect.get("warnings", ()):
            # `warnings.warn` would raise an error in programs that run with `-W error`.
            logging.getLogger("quorate").warning(warning)

    @property
    def is_waiting(self) -> bool:
        """Whether the task waits for the result of `effect`."""
        return "done" not in self.effect and "error" not in self.effect

    def resume(self, result: dict[str, Any], body: bytes = b"") -> None:
        """Continues the task with the result of its effect."""
        self._exchange({"result": result}, body)

    def result(self) -> Any:
        """Returns the result of the finished task, or raises its error."""
        if "error" in self.effect:
            raise from_core(self.effect["error"])
        return self.effect["done"]

    def cancel(self) -> None:
        """Ends the task if it is still waiting."""
        if self.is_waiting:
            # A core that has stopped holds no nonces.
            with contextlib.suppress(QuorateError):
                self._core.exchange(self._number, {})


@functools.cache
def shared() -> Core:
    """Returns the instance for operations that keep no state."""
    return Core(is_stateless=True)


def failure(error: BaseException) -> dict[str, Any]:
    """Returns the result of an effect that raised an exception."""
    return {"failure": f"{type(error).__name__}: {error}".encode(errors="replace").decode().removesuffix(": ")}
