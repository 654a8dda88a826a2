"""The SDKs' HTTP clients against TLS, and against the responses that proxies and broken servers send."""

import contextlib
import socket
import ssl
import threading

import pytest
from quorate import Client, errors
from quorate._http import Connections, Node

from network import Proxy, free_ports, needs, run

OK = b"HTTP/1.1 200 OK\r\n"
REQUEST = {"path": "/", "content_type": "application/json", "timeout_ms": 10_000}


def exchange(response, times=1, **request):
    """Returns the last response, and the requests that each connection carried. The server closes after each response."""

    def serve():
        for _ in range(times):
            with listener.accept()[0] as connection:
                requests.append(connection.recv(4096))
                if response is None:
                    connection.recv(1)
                else:
                    connection.sendall(response)
            closed.release()

    def post():
        answer = connections.post(REQUEST | request, b"{}")
        closed.acquire()
        return answer

    requests, closed = [], threading.Semaphore(0)
    with socket.create_server(("127.0.0.1", port := free_ports())) as listener:
        threading.Thread(target=serve, daemon=True).start()
        connections = Connections(Node(f"http://127.0.0.1:{port}/a%20b/ü/", token="secret"))
        try:
            return [post() for _ in range(times)][-1], requests
        finally:
            connections.close()


@pytest.mark.parametrize(
    "response",
    [
        OK + b"Content-Length: 4\r\n\r\nbody",
        OK + b"Transfer-Encoding: chunked\r\n\r\n1\r\nb\r\n3\r\nody\r\n0\r\n\r\n",
        b"HTTP/1.0 200 OK\r\n\r\nbody",
        b"HTTP/1.1 103 Early Hints\r\n\r\n" + OK + b"Content-Length: 4\r\n\r\nbody",
    ],
)
def test_every_framing_is_read_and_a_closed_connection_is_replaced(response):
    answer, requests = exchange(response, times=2)
    assert answer == (200, b"body")
    assert requests[1].startswith(b"POST /a%20b/%C3%BC/ HTTP/1.1\r\nHost: 127.0.0.1:") and b"Bearer secret\r\n" in requests[1]


@pytest.mark.parametrize(
    "response",
    [b"", b"SSH-2.0\r\n", OK + b"Content-Length: 9\r\n\r\nbody", OK + b"Transfer-Encoding: chunked\r\n\r\n4\r\nbody\r\n", OK + b"Server: x"],
)
def test_an_incomplete_or_invalid_response_is_an_error(response):
    with pytest.raises(OSError, match="closed before the end|not valid HTTP"):
        exchange(response)


def test_a_committed_payment_whose_response_is_lost_is_not_reported_as_rejected(devnet):
    def hook(request, forward):
        if request["method"] != "broadcast_tx_sync":
            return forward()
        if sent:
            return {"error": {"code": 1, "message": "the keys have changed", "data": {"reason": "unauthorised"}}}
        sent.append(forward())
        return None

    sent = []
    with Proxy(devnet.urls[0], hook) as proxy, devnet.client([proxy.url]) as client:
        receipt = client.account(devnet.fund()).transfer(devnet.other, client.native(1))
    assert receipt.id == sent[0]["result"]["id"]


def test_a_silent_server_times_out():
    with pytest.raises(TimeoutError):
        exchange(None, timeout_ms=50)


@pytest.mark.parametrize(("host", "trusts", "identifies"), [("127.0.0.1", True, True), ("localhost", True, True), ("127.0.0.1", False, True), ("127.0.0.1", True, False)])
def test_tls_checks_the_authority_and_the_host_and_sends_the_client_certificate(devnet, node_project, tmp_path, host, trusts, identifies):
    needs("openssl")
    certificate, key, works = tmp_path / "certificate.pem", tmp_path / "key.pem", host == "127.0.0.1" and trusts and identifies
    run("openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=node", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate)
    server, tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=certificate), ssl.create_default_context(cafile=certificate if trusts else None)
    server.verify_mode = ssl.CERT_REQUIRED
    for context in [server, tls][: 1 + identifies]:
        context.load_cert_chain(certificate, key)
    options = {"ca": certificate.read_text()} if trusts else {}
    options |= {"cert": certificate.read_text(), "key": key.read_text()} if identifies else {}
    with Proxy(devnet.urls[0], lambda _, forward: forward(), server) as proxy:
        url = f"https://{host}:{proxy.server_port}"
        script = f'import {{ Client }} from "quorate"; await new Client("{url}", {{ tls: {options} }}).chainId().then(() => console.log("connected"), (error) => console.log(error.name))'
        assert run("node", "--input-type=module", input=script, cwd=node_project).stdout.strip() == ("connected" if works else "Unavailable")
        with Client(url, tls=tls) as client, contextlib.nullcontext() if works else pytest.raises(errors.Unavailable):
            assert client.chain_id() == devnet.rest("/v1/status")["chain_id"]
