"""The addresses of nodes, and blocking HTTP with a pool of connections.

The module uses sockets and `httptools`, because `http.client` takes longer for a request than the node does.
"""

from __future__ import annotations

import os
import socket
import ssl
import time
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import quote, urlsplit

import httptools

from .errors import InvalidInput

RESPONSE_BYTES = 64 * 1024 * 1024
IDLE_CONNECTIONS = 64


@dataclass(frozen=True)
class Node:
    """A node that needs other credentials than the client's own."""

    #: The URL of the node's API.
    url: str
    #: The API token, if the node requires one.
    token: str | None = field(default=None, repr=False)
    #: The certificate authorities and the client certificate for `https`.
    tls: ssl.SSLContext | None = None

    def headers(self, request: dict[str, Any]) -> dict[str, str]:
        """Returns the headers of a request to this node."""
        headers = {"Content-Type": request["content_type"]}
        if self.token:
            headers["Authorization"] = f"Bearer {self.token.strip()}"
        return headers


def check_token(node: Node) -> None:
    """Rejects a token that cannot be sent in a header."""
    token = node.token or ""
    if not (isinstance(token, str) and token.strip().isprintable() and token.isascii()):
        raise InvalidInput("an API token contains characters that HTTP does not allow")


class _Response:
    """Collects a response. The parser calls the methods whose names start with `on`."""

    def __init__(self) -> None:
        self.status = 0
        self.chunks: list[bytes] = []
        self.is_complete = self.is_reusable = self._has_length = False
        self._parser = httptools.HttpResponseParser(self)

    def on_header(self, name: bytes, _: bytes) -> None:
        self._has_length |= name.lower() in (b"content-length", b"transfer-encoding")

    def on_headers_complete(self) -> None:
        if self.is_complete:
            raise OSError("a second response")
        self.status = self._parser.get_status_code()

    def on_body(self, chunk: bytes) -> None:
        self.chunks.append(chunk)

    def on_message_complete(self) -> None:
        # An informational response precedes the real one.
        self.is_complete, self.is_reusable = self.status >= 200, self._parser.should_keep_alive()

    def read(self, connection: socket.socket, deadline: float) -> None:
        """Reads until the response is complete."""
        length = 0
        try:
            while not self.is_complete:
                if length > RESPONSE_BYTES:
                    raise OSError("the response is too large")
                connection.settimeout(max(deadline - time.monotonic(), 1e-6))
                if data := connection.recv(64 * 1024):
                    length += len(data)
                    self._parser.feed_data(data)
                elif self.status < 200 or self._has_length:
                    raise ConnectionResetError("the connection was closed before the end of the response")
                else:
                    self.is_complete, self.is_reusable = True, False
                if not self.is_complete and time.monotonic() > deadline:
                    raise TimeoutError("timed out")
        except (httptools.HttpParserError, httptools.HttpParserUpgrade) as error:
            raise OSError(f"the response is not valid HTTP ({error})") from error
        finally:
            # The parser refers to this object, and the cycle would keep the body until the next garbage collection.
            del self._parser


class Connections:
    """The connections to one node. Any thread can use them. Redirects and proxy settings are ignored."""

    def __init__(self, node: Node) -> None:
        url = urlsplit(node.url)
        try:
            self._address = url.hostname or "", url.port or (443 if url.scheme == "https" else 80)
            self._host = url.netloc if url.netloc.isascii() else url.netloc.encode("idna").decode()
        except ValueError as error:
            raise InvalidInput(f"the URL {url.scheme}://{url.netloc} has an invalid host or port") from error
        self._node, self._prefix = node, quote(url.path.rstrip("/"), safe="/%:=&+,;!$'()*")
        self._tls = (node.tls or ssl.create_default_context()) if url.scheme == "https" else None
        self._idle: list[socket.socket] = []
        self._process = os.getpid()

    def post(self, request: dict[str, Any], body: bytes) -> tuple[int, bytes]:
        """Sends a request, and returns the status and the body of the response."""
        if self._process != os.getpid():
            # A forked process must not share its parent's sockets.
            self._idle, self._process = [], os.getpid()
        headers = "".join([f"{name}: {value}\r\n" for name, value in self._node.headers(request).items()])
        head = f"POST {self._prefix}{request['path']} HTTP/1.1\r\nHost: {self._host}\r\n{headers}Content-Length: {len(body)}\r\n\r\n"
        message, seconds = head.encode() + body, request["timeout_ms"] / 1000
        try:
            return self._exchange(self._idle.pop(), message, seconds)
        except (IndexError, ConnectionError, ssl.SSLEOFError):
            # There was no idle connection, or the node had closed it. Every request can safely be repeated.
            pass
        return self._exchange(self._connect(seconds), message, seconds)

    def _connect(self, seconds: float) -> socket.socket:
        connection = socket.create_connection(self._address, seconds)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return self._tls.wrap_socket(connection, server_hostname=self._address[0]) if self._tls else connection

    def _exchange(self, connection: socket.socket, message: bytes, seconds: float) -> tuple[int, bytes]:
        deadline, response = time.monotonic() + seconds, _Response()
        try:
            connection.settimeout(seconds)
            connection.sendall(message)
            response.read(connection, deadline)
        except BaseException:
            connection.close()
            raise
        if response.is_reusable and len(self._idle) < IDLE_CONNECTIONS:
            self._idle.append(connection)
        else:
            connection.close()
        return response.status, b"".join(response.chunks)

    def close(self) -> None:
        """Closes the idle connections."""
        idle, self._idle = self._idle, []
        for connection in idle:
            connection.close()
