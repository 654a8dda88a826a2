"""The addresses of nodes, and blocking HTTP with a pool of connections."""

from __future__ import annotations

import http.client
import os
import ssl
import time
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import urlsplit

from .errors import InvalidInput

RESPONSE_BYTES = 64 * 1024 * 1024
IDLE_CONNECTIONS = 64


@dataclass(frozen=True)
class Node:
    """A node that needs other credentials than the client's own."""

    url: str
    token: str | None = field(default=None, repr=False)
    #: The certificate authorities and the client certificate for `https`.
    tls: ssl.SSLContext | None = None

    def headers(self, request: dict[str, Any]) -> dict[str, str]:
        """Returns the headers of a request to this node."""
        headers = {"Content-Type": request["content_type"]}
        if self.token:
            headers["Authorization"] = f"Bearer {self.token.strip()}"
        return headers


class Connections:
    """The connections to one node. Any thread can use them. Redirects and proxy settings are ignored."""

    def __init__(self, node: Node) -> None:
        self._node, self._url = node, urlsplit(node.url)
        try:
            _ = self._url.port
        except ValueError as error:
            raise InvalidInput(f"the URL {node.url} has an invalid port") from error
        self._tls = (node.tls or ssl.create_default_context()) if self._url.scheme == "https" else None
        self._idle: list[http.client.HTTPConnection] = []
        self._process = os.getpid()

    def post(self, request: dict[str, Any], body: bytes) -> tuple[int, bytes]:
        """Sends a request, and returns the status and the body of the response."""
        if self._process != os.getpid():
            # A forked process must not share its parent's sockets.
            self._idle, self._process = [], os.getpid()
        try:
            return self._exchange(self._idle.pop(), request, body)
        except (IndexError, ConnectionError, ssl.SSLEOFError):
            # There was no idle connection, or the node had closed it. Every request can safely be repeated.
            host = self._url.netloc
            new = http.client.HTTPSConnection(host, context=self._tls) if self._tls else http.client.HTTPConnection(host)
        return self._exchange(new, request, body)

    def _exchange(self, connection: http.client.HTTPConnection, request: dict[str, Any], body: bytes) -> tuple[int, bytes]:
        seconds = request["timeout_ms"] / 1000
        deadline, chunks, length = time.monotonic() + seconds, [], 0
        try:
            connection.timeout = seconds
            if connection.sock:
                connection.sock.settimeout(seconds)
            connection.request("POST", self._url.path.rstrip("/") + request["path"], body, self._node.headers(request))
            with connection.getresponse() as response:
                while chunk := response.read1(1024 * 1024):
                    chunks.append(chunk)
                    length += len(chunk)
                    if length > RESPONSE_BYTES or time.monotonic() > deadline:
                        raise TimeoutError("the response is too large or too slow")
        except BaseException:
            connection.close()
            raise
        if len(self._idle) < IDLE_CONNECTIONS:
            self._idle.append(connection)
        else:
            connection.close()
        return response.status, b"".join(chunks)

    def close(self) -> None:
        """Closes the idle connections."""
        idle, self._idle = self._idle, []
        for connection in idle:
            connection.close()
