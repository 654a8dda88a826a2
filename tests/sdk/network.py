"""A devnet for the tests, and a proxy that loses or alters a node's responses."""

import contextlib
import http.client
import itertools
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import threading
import time
import urllib.error
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from quorate import Client, Signer

sys.path.append(str(Path(__file__).resolve().parents[1] / "books"))

from devnet import Devnet

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = Path(os.environ["QUORATE_PROGRAM"])
#: The directory of the Rust SDK's compiled examples.
EXAMPLES = Path(os.environ.get("QUORATE_SDK_EXAMPLES", PROGRAM.parent / "examples"))
WORK = Path(os.environ["QUORATE_SDK_WORK"])
TYPESCRIPT = ROOT / "rpc/sdk/typescript"
VAULT = ROOT / "tests/sdk/contracts/Vault.json"
#: `tests/run` gives each script a range of ports.
_FIRST_PORT = int(os.environ.get("QUORATE_TEST_PORT", "20000"))
_RANGES = range(_FIRST_PORT, _FIRST_PORT + 480, 20)
_ports = itertools.cycle(_RANGES)


def needs(*programs):
    for program in programs:
        if not shutil.which(program):
            pytest.skip(f"{program} is not installed")


def free_ports():
    """Returns the first of 20 ports on which nobody listens."""
    for first in itertools.islice(_ports, len(_RANGES)):
        with contextlib.suppress(OSError):
            for port in range(first, first + 20):
                socket.create_server(("127.0.0.1", port)).close()
            return first
    raise RuntimeError("no ports are free")


def until(condition, seconds=60):
    """Returns the first true result of a condition."""
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < deadline, "the condition did not come true in time"
        time.sleep(0.05)
    return result


def run(*command, check=True, timeout=300, **options):
    """Runs a command without a terminal, and returns it with its output as text."""
    options.setdefault("input", "")
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True, timeout=timeout, start_new_session=True, check=False, **options)
    assert not check or done.returncode == 0, f"{command}\n{done.stdout[-4000:]}\n{done.stderr[-4000:]}"
    return done


def link_package(project, name, version):
    """Adds a third-party npm package to a project. It is installed only once for each version of Node.js, and kept between runs."""
    node = Path(shutil.which("node")).resolve()
    home = WORK / "npm" / f"{name}-{version}-node-{run(node, '--version').stdout.strip()}"
    package = home / "node_modules" / name
    if run(node, "--eval", "require(process.argv[1])", package, check=False).returncode != 0:
        shutil.rmtree(home, ignore_errors=True)
        home.mkdir(parents=True)
        (home / "package.json").write_text("{}")
        # An add-on is compiled against the headers of the installed Node.js, so that nothing else is downloaded.
        variables = {**os.environ, "npm_config_nodedir": str(node.parents[1])}
        run("npm", "install", "--no-audit", "--no-fund", f"{name}@{version}", cwd=home, env=variables)
    link = project / "node_modules" / name
    if not link.exists():
        link.symlink_to(package)


class SdkDevnet(Devnet):
    """A devnet in `.quorate/devnet` of the commands' working directory `cwd`, with helpers that use the Python SDK."""

    def __init__(self, cwd, validators, *options, ethereum=False, program=PROGRAM):
        self.cwd, self.port = cwd, free_ports()
        self.ethereum = f"http://127.0.0.1:{self.port + 10}" if ethereum else None
        options = [*options, "--ethereum-port", self.port + 10] if ethereum else options
        super().__init__(program, cwd / ".quorate/devnet", "--validators", validators, "--base-port", self.port, *options)
        self.keys = [self.directory / f"accounts/demo-{number}.json" for number in (1, 2)]

    def start(self):
        super().start()
        self.admin, self.other = map(Signer.from_file, self.keys)

    @contextlib.contextmanager
    def paused(self, *validators):
        pids = [self.pids[validator] for validator in validators]
        try:
            for pid in pids:
                os.kill(pid, signal.SIGSTOP)
            yield
        finally:
            for pid in pids:
                os.kill(pid, signal.SIGCONT)

    def client(self, urls=None, **options):
        return Client(urls or self.urls, genesis=self.genesis, **options)

    def environment(self, **more):
        inherited = {name: value for name, value in os.environ.items() if not name.startswith("QUORATE_")}
        path = f"{PROGRAM.parent}{os.pathsep}{os.environ['PATH']}"
        return {**inherited, "PATH": path, "QUORATE_RPC": self.urls[0], "no_proxy": "127.0.0.1", **more}

    def cli(self, *arguments, check=True, **variables):
        return run(PROGRAM, *arguments, check=check, cwd=self.cwd, env=self.environment(**variables))

    def rest(self, path, body=None, node=0):
        """Returns the JSON of a REST response, which may be an error, or the text of a page."""
        request = urllib.request.Request(self.urls[node] + path, body and json.dumps(body).encode(), {"content-type": "application/json"})
        try:
            response = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=60)
        except urllib.error.HTTPError as error:
            response = error
        with response:
            return json.load(response) if path.startswith("/v1") else response.read().decode()

    def fund(self, signer=None, units=1000):
        """Creates an account for a key, and waits until it can send."""
        signer = signer or Signer.generate()
        with self.client() as client:
            client.account(self.admin).transfer(signer, client.native(units))
        # A new account's quota starts empty.
        probe = self.signed(signer, 0, [{"type": "require_height_below", "height": 1}])
        until(lambda: "error" not in self.rest("/v1/transactions/check", {"tx": probe["tx"]}))
        return signer

    def settle(self):
        """Waits until all nodes have the blocks that any of them has now."""

        def heights():
            return [self.rest("/v1/status", node=node)["height"] for node in range(len(self.urls))]

        latest = max(heights())
        until(lambda: min(heights()) >= latest)

    def signed(self, signer, nonce, steps, **options):
        """Returns the `id` and the `tx` of a transaction with exactly these steps."""
        prepared = self.rest("/v1/transactions/prepare", {"account": signer.public_key, "nonce": nonce, "instructions": steps, **options})
        signature = {"key": signer.public_key, "signature": signer.sign(bytes.fromhex(prepared["signing_bytes"])).hex()}
        return self.rest("/v1/transactions/assemble", {"body": prepared["body"], "signatures": [signature]})


class Proxy(ThreadingHTTPServer):
    """Stands before a node. `hook(request, forward)` returns the JSON-RPC response, an `HTTPStatus`, or `None` to close the connection.

    Requests that are not JSON reach the hook with the method `batch`. A `handler` class replaces the node and the hook.
    """

    daemon_threads = True
    request_queue_size = 128

    def __init__(self, node, hook, tls=None, handler=None):
        self.node, self.hook = node, hook
        self.connections = []
        super().__init__(("127.0.0.1", free_ports()), handler or _Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()
        # Node.js shares connections between clients, so it would reach this hook in place of a later proxy's on the same port.
        for connection in self.connections:
            with contextlib.suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)

    def process_request(self, request, client_address):
        self.connections.append(request)
        super().process_request(request, client_address)

    def handle_error(self, *_):
        """Clients and nodes are killed on purpose."""


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    wbufsize = -1

    def setup(self):
        super().setup()
        self.upstream = http.client.HTTPConnection(self.server.node.removeprefix("http://"), timeout=60)

    def finish(self):
        self.upstream.close()
        super().finish()

    def log_message(self, *_):
        pass

    def do_POST(self):
        body = self.rfile.read(int(self.headers["content-length"]))

        def forward(other=None):
            self.upstream.request("POST", self.path, json.dumps(other) if other else body, {"content-type": self.headers["content-type"]})
            return json.load(self.upstream.getresponse())

        response = self.server.hook(json.loads(body) if self.path == "/" else {"method": "batch"}, forward)
        if response is None:
            self.close_connection = True
            return
        if isinstance(response, http.HTTPStatus):
            self.send_error(response)
            return
        content = json.dumps(response).encode()
        self.send_response(200)
        self.send_header("content-length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)
