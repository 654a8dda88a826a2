"""A webhook receiver that verifies every request with the `standardwebhooks` library."""

import contextlib
import socket
import ssl
import threading
from collections.abc import Callable
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from standardwebhooks import Webhook, WebhookVerificationError  # type: ignore[import-not-found]


@dataclass(frozen=True)
class Request:
    """A request whose signature is valid, and the status with which it was answered."""

    id: str
    timestamp: int
    signatures: int
    payload: Any
    status: int


class Receiver:
    """One endpoint on a port of its own. It can be stopped and started again."""

    def __init__(self, port: int, identity: Path | None = None) -> None:
        self.port = port
        self.identity = identity
        self.url = f"{'https' if identity else 'http'}://127.0.0.1:{port}/path-token"
        self.secret = ""
        #: Returns the status of the next response.
        self.respond: Callable[[], int] = lambda: 204
        self.requests: list[Request] = []
        #: The error and the start of the body of each request that the library rejected.
        self.invalid: list[str] = []
        self.connections: list[socket.socket] = []
        self.start()

    def start(self) -> None:
        """Starts to listen."""
        receiver = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def handle(self) -> None:
                receiver.connections.append(self.connection)
                with contextlib.suppress(OSError):
                    super().handle()

            def do_POST(self) -> None:
                length = int(self.headers["content-length"])
                body = self.rfile.read(length)
                # A node that is killed can leave half a request.
                if len(body) == length:
                    status = receiver.receive(body, dict(self.headers))
                    wait = "retry-after: 1\r\n" if status == 503 else ""
                    self.wfile.write(f"HTTP/1.1 {status} -\r\n{wait}content-length: 0\r\n\r\n".encode())

            def log_message(self, *_: Any) -> None:
                pass

        self.server = ThreadingHTTPServer(("127.0.0.1", self.port), Handler)
        if self.identity:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(self.identity)
            self.server.socket = context.wrap_socket(self.server.socket, server_side=True)
        threading.Thread(target=self.server.serve_forever, args=(0.02,), daemon=True).start()

    def stop(self) -> None:
        """Closes the port and all connections."""
        self.server.shutdown()
        self.server.server_close()
        for connection in self.connections:
            with contextlib.suppress(OSError):
                # SSLSocket.shutdown also ends decryption, so a handler could read ciphertext as the body of its request.
                socket.socket.shutdown(connection, socket.SHUT_RDWR)

    def receive(self, body: bytes, headers: dict[str, str]) -> int:
        """Verifies and records a request, and returns the status of the response."""
        try:
            payload = Webhook(self.secret).verify(body, headers)
        except WebhookVerificationError as error:
            self.invalid.append(f"{error}: {body[:80]!r}")
            return 401
        status = self.respond()
        signatures = len(headers["webhook-signature"].split())
        self.requests.append(Request(headers["webhook-id"], int(headers["webhook-timestamp"]), signatures, payload, status))
        return status

    def events(self) -> list[Any]:
        """Returns the data of the accepted events without repetitions, in the order of their first acceptance."""
        payloads: dict[str, Any] = {}
        for request in list(self.requests):
            assert "." not in request.id
            if request.status < 300 and request.payload["type"] != "webhook.test":
                assert payloads.setdefault(request.id, request.payload) == request.payload, "one id has two payloads"
        return [payload["data"] for payload in payloads.values()]
