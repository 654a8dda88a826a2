"""A TCP proxy on loopback between a relay and a node, which can be cut."""

import contextlib
import socket
import threading
import urllib.parse


class Cable:
    """Forwards connections to a node's URL until the process ends."""

    def __init__(self, node_url: str) -> None:
        self.node = ("127.0.0.1", urllib.parse.urlsplit(node_url).port)
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{self.listener.getsockname()[1]}"
        #: While this is set, each connection ends as soon as it carries a byte, so a request can arrive without its response.
        self.is_cut = False
        #: The bytes that it has carried, in both directions.
        self.carried = 0
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self) -> None:
        while True:
            near, _ = self.listener.accept()
            try:
                far = socket.create_connection(self.node)
            except OSError:
                near.close()
                continue
            for ends in ((near, far), (far, near)):
                ends[0].setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                threading.Thread(target=self._copy, args=ends, daemon=True).start()

    def _copy(self, source: socket.socket, sink: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while (data := source.recv(1 << 16)) and not self.is_cut:
                self.carried += len(data)
                sink.sendall(data)
        for end in (source, sink):
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)
