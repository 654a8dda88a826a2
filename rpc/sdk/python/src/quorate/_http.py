"""The addresses of nodes, and blocking HTTP with a pool of connections.

The module uses sockets and `httptools`, because `http.client` takes longer for a request than the node does.
"""

import os
import re
import socket
import ssl
import time
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import quote, urlsplit

import httptools

from ._core import Core
from .errors import InvalidInput

RESPONSE_BYTES = 64 * 1024 * 1024
IDLE_CONNECTIONS = 64
#: A connection that has been idle for longer is not used again, because a firewall may have dropped it without notice.
IDLE_SECONDS = 15
PROXY_HEAD_BYTES = 16 * 1024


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


@dataclass(frozen=True)
class Proxy:
    """An HTTP proxy, as the core selects it."""

    host: str
    port: int
    authorization: str | None = field(repr=False)

    @property
    def url(self) -> str:
        """The proxy's URL, without credentials."""
        return f"http://[{self.host}]:{self.port}" if ":" in self.host else f"http://{self.host}:{self.port}"

    @property
    def headers(self) -> dict[str, str]:
        """The headers that only the proxy receives."""
        return {"Proxy-Authorization": self.authorization} if self.authorization else {}


def proxy_for(core: Core, node: Node) -> Proxy | None:
    """Returns the proxy that the environment sets for a node."""
    variables = {name: value for name, value in os.environ.items() if name.lower().endswith("_proxy")}
    if all(name.lower() == "no_proxy" for name in variables):
        return None
    found = core.run("proxy", url=node.url, variables=variables | {"REQUEST_METHOD": os.environ.get("REQUEST_METHOD")})
    return Proxy(**found) if found else None


def _head(start: str, headers: dict[str, str]) -> bytes:
    return "".join([start, " HTTP/1.1\r\n", *[f"{name}: {value}\r\n" for name, value in headers.items()], "\r\n"]).encode()


def _open_tunnel(connection: socket.socket, target: str, proxy: Proxy, deadline: float) -> None:
    """Has a proxy connect to `HOST:PORT`. The node sends nothing before the TLS handshake, so only the head arrives."""
    connection.sendall(_head(f"CONNECT {target}", {"Host": target, **proxy.headers}))
    head = b""
    while b"\r\n\r\n" not in head:
        connection.settimeout(max(deadline - time.monotonic(), 1e-6))
        data = connection.recv(PROXY_HEAD_BYTES)
        head += data
        if not data or len(head) > PROXY_HEAD_BYTES:
            raise OSError(f"the proxy {proxy.url} sent no valid response")
    if not re.match(rb"HTTP/1\.[01] 2\d\d\b", head):
        raise OSError(f"the proxy {proxy.url} refused the connection: {head.splitlines()[0][:100].decode(errors='replace')}")


def _is_open(connection: socket.socket) -> bool:
    """Checks that an idle connection has neither been closed nor received anything."""
    try:
        connection.setblocking(False)
        connection.recv(1)
    except OSError as error:
        return isinstance(error, (BlockingIOError, ssl.SSLWantReadError))
    return False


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
    """The connections to one node. Any thread can use them. Redirects are ignored.

    No request is sent twice. The node could have executed the first and reject the second, which would hide a payment.
    """

    def __init__(self, node: Node, proxy: Proxy | None = None) -> None:
        url = urlsplit(node.url)
        try:
            self._address = url.hostname or "", url.port or (443 if url.scheme == "https" else 80)
            self._host = url.netloc if url.netloc.isascii() else url.netloc.encode("idna").decode()
        except ValueError as error:
            raise InvalidInput(f"the URL {url.scheme}://{url.netloc} has an invalid host or port") from error
        self._node, self._proxy = node, proxy
        self._prefix, self._headers = quote(url.path.rstrip("/"), safe="/%:=&+,;!$'()*"), {"Host": self._host}
        self._tls = (node.tls or ssl.create_default_context()) if url.scheme == "https" else None
        self._tunnel_target = self._host if url.port else f"{self._host}:443"
        if proxy and not self._tls:
            self._prefix, self._headers = f"http://{self._host}{self._prefix}", self._headers | proxy.headers
        #: The idle connections, each with the time of its last use.
        self._idle: list[tuple[socket.socket, float]] = []
        self._process = os.getpid()

    def post(self, request: dict[str, Any], body: bytes) -> tuple[int, bytes]:
        """Sends a request, and returns the status and the body of the response."""
        if self._process != os.getpid():
            # A forked process must not share its parent's sockets.
            self._idle, self._process = [], os.getpid()
        headers = {**self._headers, **self._node.headers(request), "Content-Length": str(len(body))}
        message, seconds = _head(f"POST {self._prefix}{request['path']}", headers) + body, request["timeout_ms"] / 1000
        return self._exchange(self._take_idle() or self._connect(seconds), message, seconds)

    def _take_idle(self) -> socket.socket | None:
        while True:
            try:
                connection, used = self._idle.pop()
            except IndexError:
                return None
            if time.monotonic() - used < IDLE_SECONDS and _is_open(connection):
                return connection
            connection.close()

    def _connect(self, seconds: float) -> socket.socket:
        proxy, deadline = self._proxy, time.monotonic() + seconds
        try:
            connection = socket.create_connection((proxy.host, proxy.port) if proxy else self._address, seconds)
        except OSError as error:
            if proxy:
                raise OSError(f"cannot connect to the proxy {proxy.url}: {error}") from error
            raise
        try:
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            if proxy and self._tls:
                _open_tunnel(connection, self._tunnel_target, proxy, deadline)
            return self._tls.wrap_socket(connection, server_hostname=self._address[0]) if self._tls else connection
        except BaseException:
            connection.close()
            raise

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
            self._idle.append((connection, time.monotonic()))
        else:
            connection.close()
        return response.status, b"".join(response.chunks)

    def close(self) -> None:
        """Closes the idle connections."""
        idle, self._idle = self._idle, []
        for connection, _ in idle:
            connection.close()
