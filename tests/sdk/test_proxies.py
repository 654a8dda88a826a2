"""The Python and TypeScript SDKs behind a forward proxy. `rpc/sdk/rust/src/proxy.rs` tests the choice of the proxy."""

import asyncio
import contextlib
import json
import os
import select
import socket
import socketserver
import ssl
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from quorate import AsyncClient, Client, QuorateError

from network import Proxy, SdkDevnet, free_ports, needs, run

#: `ann:p@ss` in Base64.
CREDENTIALS = b"proxy-authorization: basic yw5uonbac3m="
NODE_SCRIPT = """
import { Client } from "quorate";
const outcomes = [];
for (const { variables, url, ca, vault } of JSON.parse(process.argv[1])) {
  Object.assign(process.env, variables);
  const call = async () => {
    const client = new Client(url, { token: "secret", allowHttpToken: true, tls: ca ? { ca } : undefined });
    return vault ? client.vault({ url, token: "secret", tls: ca ? { ca } : undefined }).status() : client.chainId();
  };
  outcomes.push(await call().then(() => "connected", (error) => error.message));
  for (const name in variables) delete process.env[name];
}
console.log(JSON.stringify(outcomes));
"""


class Forwarder(socketserver.BaseRequestHandler):
    """Records the head of a connection's first request, and relays the connection to the port that it names on loopback."""

    def handle(self) -> None:
        received = b""
        while b"\r\n\r\n" not in received and (data := self.request.recv(65536)):
            received += data
        self.server.heads.append(received.partition(b"\r\n\r\n")[0].lower())
        method, target, rest = received.split(b" ", 2)
        if CREDENTIALS not in received.lower():
            self.request.sendall(b"HTTP/1.1 407 Proxy Authentication Required\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
            return
        with socket.create_connection(("127.0.0.1", int(target.rpartition(b":")[2].rstrip(b"/")))) as node, contextlib.suppress(OSError):
            if method == b"CONNECT":
                self.request.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
            else:
                # The node does not have this name in `rpc_hosts`.
                node.sendall(b"POST / " + rest.replace(b"node.invalid", b"127.0.0.1"))
            other = {node: self.request, self.request: node}
            while data := (source := select.select(list(other), [], [])[0][0]).recv(65536):
                other[source].sendall(data)


@pytest.fixture
def proxy() -> Iterator[Any]:
    with socketserver.ThreadingTCPServer(("127.0.0.1", free_ports()), Forwarder, bind_and_activate=False) as server:
        server.allow_reuse_address = server.daemon_threads = True
        server.heads = []
        server.server_bind()
        server.server_activate()
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        yield server
        server.shutdown()


async def call(kind: Any, url: str, ca: str | None, vault: bool) -> None:
    """Makes one request with a blocking or an async client."""

    async def result(value: Any) -> Any:
        return await value if asyncio.iscoroutine(value) else value

    tls = ssl.create_default_context(cadata=ca) if ca else None
    client = kind(url, token="secret", allow_http_token=True, tls=tls)
    try:
        await result(client.vault(url, token="secret", tls=tls).status() if vault else client.chain_id())
    finally:
        await result(client.close())


def outcomes(sdk: str, cases: list[dict[str, Any]], node_project: Path) -> list[str]:
    """Returns `connected` or the error's message for each case."""
    if sdk == "node":
        return json.loads(run("node", "--input-type=module", "--eval", NODE_SCRIPT, json.dumps(cases), cwd=node_project).stdout)
    found = []
    for case in cases:
        with pytest.MonkeyPatch.context() as patch:
            for name, value in case["variables"].items():
                patch.setenv(name, value)
            try:
                asyncio.run(call(Client if sdk == "blocking" else AsyncClient, case["url"], case.get("ca"), case.get("vault", False)))
                found.append("connected")
            except QuorateError as error:
                found.append(str(error))
    return found


@pytest.mark.parametrize("sdk", ["blocking", "async", "node"])
def test_requests_follow_the_proxy_settings(
    devnet: SdkDevnet, node_project: Path, proxy: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, sdk: str
) -> None:
    needs("openssl")
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    certificate, key, tls = tmp_path / "certificate.pem", tmp_path / "key.pem", ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    run("openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=node", "-addext", "subjectAltName=IP:127.0.0.1,DNS:node.invalid", "-keyout", key, "-out", certificate)
    tls.load_cert_chain(certificate, key)
    address, plain, ca = f"127.0.0.1:{proxy.server_address[1]}", devnet.urls[0], certificate.read_text()
    with Proxy(plain, lambda _, forward: forward(), tls) as node:
        # Only the proxy reaches a name below `invalid`.
        remote, secure = plain.replace("127.0.0.1", "node.invalid"), f"https://node.invalid:{node.server_port}"
        known = f"http://ann:p%40ss@{address}"
        cases = [
            {"variables": {"HTTP_PROXY": known}, "url": remote},
            {"variables": {"https_proxy": known}, "url": secure, "ca": ca},
            {"variables": {"HTTP_PROXY": known}, "url": plain},
            {"variables": {"ALL_PROXY": known}, "url": f"https://127.0.0.1:{node.server_port}", "ca": ca},
            {"variables": {"ALL_PROXY": f"socks5://{address}"}, "url": remote},
            {"variables": {"ALL_PROXY": known}, "url": plain, "vault": True},
            {"variables": {"ALL_PROXY": known}, "url": remote, "vault": True},
            {"variables": {"ALL_PROXY": f"socks5://{address}", "NO_PROXY": ".invalid"}, "url": remote, "vault": True},
            {"variables": {"ALL_PROXY": known}, "url": secure, "ca": ca, "vault": True},
            {"variables": {"ALL_PROXY": known}, "url": f"https://other.invalid:{node.server_port}", "ca": ca},
            {"variables": {"ALL_PROXY": address}, "url": secure, "ca": ca},
        ]
        *connected, socks, local_vault, plain_vault, exempt, secure_vault, wrong_name, anonymous = outcomes(sdk, cases, node_project)
    assert connected == ["connected"] * 4 and "socks5 proxies are not supported" in socks
    # The node itself rejects the token on both routes.
    assert "unauthenticated" in local_vault and "unauthenticated" in secure_vault
    # `NO_PROXY` lets the client start despite its proxy, and the vault then fails before any request.
    assert "plain HTTP" in plain_vault and "plain HTTP" in exempt
    assert "other.invalid" in wrong_name and "407" in anonymous
    forwarded, *tunnelled = proxy.heads
    assert forwarded.startswith(f"post {remote}/ ".encode()) and b"bearer secret" in forwarded
    assert tunnelled[1].startswith(f"connect node.invalid:{node.server_port} ".encode())
    assert all(head.startswith(b"connect ") and b"secret" not in head and b"127.0.0.1" not in head for head in tunnelled)


READER_SCRIPT = """
import { Reader } from "quorate/reader";
const [url, genesis] = process.argv.slice(1);
console.log((await new Reader(url, { genesis, token: "secret" }).read("header")).method);
"""


def test_a_reader_reaches_loopback_directly_although_fetch_would_not(devnet: SdkDevnet, node_project: Path, proxy: Any) -> None:
    devnet.fund()
    variables = {"PATH": os.environ["PATH"], "NODE_USE_ENV_PROXY": "1", "HTTP_PROXY": f"http://ann:p%40ss@127.0.0.1:{proxy.server_address[1]}"}
    arguments = [READER_SCRIPT, devnet.urls[0], devnet.genesis.read_text()]
    assert run("node", "--input-type=module", "--eval", *arguments, cwd=node_project, env=variables).stdout.strip() == "header"
    assert proxy.heads == []
