"""Every SDK checks a node's certificate, keeps its token from other servers, and gives up on a broken response."""

import ssl
import threading
from http.server import BaseHTTPRequestHandler

import pytest

from adapters import SdkError, fails
from network import Proxy, needs, run


def test_tls_checks_the_authority_and_the_host(sdk, devnet, payer, tmp_path):
    needs("openssl")
    create = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
    run(*create, "-subj", "/CN=ca", "-addext", "keyUsage=critical,keyCertSign", "-keyout", "ca.key", "-out", "ca.pem", cwd=tmp_path)
    issued = ["-CA", "ca.pem", "-CAkey", "ca.key", "-addext", "basicConstraints=CA:FALSE", "-addext", "subjectAltName=IP:127.0.0.1"]
    run(*create, *issued, "-subj", "/CN=node", "-keyout", "node.key", "-out", "node.pem", cwd=tmp_path)
    tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    tls.load_cert_chain(tmp_path / "node.pem", tmp_path / "node.key")
    with Proxy(devnet.urls[0], lambda _, forward: forward(), tls) as proxy:
        sdk.use(devnet, f"https://127.0.0.1:{proxy.server_port}", ca_file=tmp_path / "ca.pem")
        assert sdk.balance(address=payer) == "1000"
        for host, ca_file in [("127.0.0.1", None), ("localhost", tmp_path / "ca.pem")]:
            sdk.use(devnet, f"https://{host}:{proxy.server_port}", ca_file=ca_file)
            with fails("unavailable"):
                sdk.balance(address=payer)


@pytest.mark.parametrize(
    ("response", "is_endless"),
    [
        pytest.param(b"HTTP/1.1 307 Moved\r\nLocation: /elsewhere\r\nContent-Length: 0\r\n\r\n", False, id="redirect"),
        pytest.param(b"HTTP/1.1 502 Bad Gateway\r\nContent-Length: 6\r\n\r\n<html>", False, id="gateway"),
        pytest.param(b"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n{", False, id="truncated"),
        pytest.param(b"HTTP/1.1 200 OK\r\nContent-Length: 99999\r\n\r\n{", True, id="slow body"),
    ],
)
def test_a_broken_response_leads_to_the_next_node(sdk, devnet, payer, response, is_endless):
    requests, has_ended = set(), threading.Event()

    class Broken(BaseHTTPRequestHandler):
        def do_POST(self):
            self.rfile.read(int(self.headers["content-length"]))
            requests.add((self.path, self.headers["authorization"]))
            self.wfile.write(response)
            while is_endless and not has_ended.wait(0.1):
                self.wfile.write(b" ")

    with Proxy(None, None, handler=Broken) as broken, Proxy(devnet.urls[0], lambda _, forward: forward()) as working:
        sdk.use(devnet, broken.url, working.url, token="secret", request_timeout_ms=3000)
        assert sdk.balance(address=payer) == "1000"
        has_ended.set()
    assert requests == {("/", "Bearer secret")}


def test_a_token_needs_tls_loopback_or_the_option(sdk, devnet):
    # A client connects on its first request, so neither URL is called.
    urls = (devnet.urls[0], "http://node.invalid:26600")
    with pytest.raises(SdkError, match="plain HTTP would expose"):
        sdk.use(devnet, *urls, token="secret")
    sdk.use(devnet, *urls, token="secret", allow_http_token=True)
    sdk.use(devnet, *urls)
