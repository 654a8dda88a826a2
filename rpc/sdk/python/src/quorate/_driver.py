"""Performs the core's effects with blocking I/O."""

import os
import time
from collections.abc import Sequence
from typing import Any

from . import _files
from ._core import Core, failure
from ._http import Connections, Node, proxy_for
from ._signatures import key_signature
from ._signers import Signer
from .errors import InvalidInput


def signer_of(request: dict[str, Any], signers: Sequence[Signer]) -> tuple[Signer, list[bytes]]:
    """Returns the signer and the messages of a `sign` effect."""
    return next(one for one in signers if one.public_key == request["key"]), list(map(bytes.fromhex, request["messages"]))


def access_file(effect: dict[str, Any], body: bytes) -> tuple[dict[str, Any], bytes]:
    """Performs a `read_file` or `write_file` effect."""
    try:
        if "write_file" in effect:
            _files.replace(effect["write_file"], body)
            return {}, b""
        if not os.path.lexists(effect["read_file"]):
            return {"missing": True}, b""
        return {}, _files.read(effect["read_file"], effect["bytes_max"])
    except InvalidInput as error:
        return failure(error), b""


class Driver:
    """Runs operations on one instance of the core. Any number of threads can use it at once."""

    def __init__(self, core: Core, nodes: Sequence[Node]) -> None:
        self._is_closed = False
        self._core = core
        self._connections = [Connections(node, proxy_for(core, node)) for node in nodes]

    def run(self, operation: str, arguments: dict[str, Any], signers: Sequence[Signer] = ()) -> Any:
        """Runs an operation to its end, and returns its result."""
        task = self._core.task(operation, arguments)
        try:
            while task.is_waiting:
                task.resume(*self._perform(task.effect, task.body, signers))
                # Other operations have a deadline, and only the core can tell whether they are safe to repeat.
                if self._is_closed and operation == "poll_events":
                    raise InvalidInput("the client is closed")
        finally:
            task.cancel()
        return task.result()

    def open_events(self, query: str) -> Any:
        """Returns the first page of a stream that starts now."""
        return self.run("poll_events", {"query": query, "since": None})

    def _perform(self, effect: dict[str, Any], body: bytes, signers: Sequence[Signer]) -> tuple[dict[str, Any], bytes]:
        if "http" in effect:
            try:
                status, response = self._connections[effect["http"]["node"]].post(effect["http"], body)
            except (OSError, UnicodeError) as error:
                return failure(error), b""
            return {"status": status}, response
        if "sign" in effect:
            signer, messages = signer_of(effect["sign"], signers)
            try:
                return {"signatures": [key_signature(signer.public_key, one) for one in signer.sign_many(messages)]}, b""
            except Exception as error:  # noqa: BLE001 (only the core knows whether earlier transactions are under way)
                return failure(error), b""
        if "sleep_ms" not in effect:
            return access_file(effect, body)
        time.sleep(effect["sleep_ms"] / 1000)
        return {}, b""

    def close(self) -> None:
        """Closes the idle connections, and ends the event streams."""
        self._is_closed = True
        for connections in self._connections:
            connections.close()
