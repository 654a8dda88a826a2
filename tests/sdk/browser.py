"""Drives Chromium through WebDriver, with a virtual authenticator for passkeys."""

import contextlib
import functools
import json
import os
import shutil
import subprocess
import threading
import urllib.request
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer

from network import free_ports, until

AUTHENTICATOR = {"protocol": "ctap2", "transport": "internal", "hasResidentKey": True, "hasUserVerification": True, "isUserVerified": True}


@contextlib.contextmanager
def browser_with_passkeys(directory, profile):
    """Opens a page on localhost that serves `directory`, and yields a function that runs an asynchronous script in it."""
    port = free_ports()

    def call(path, body=None, method=None):
        request = urllib.request.Request(f"http://127.0.0.1:{port}{path}", body and json.dumps(body).encode(), method=method)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=240) as response:
            return json.load(response)["value"]

    def is_ready():
        with contextlib.suppress(OSError):
            return call("/status")["ready"]

    options = ["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking"]
    options += ["--disable-component-update", "--disable-sync", f"--user-data-dir={profile}", f"--remote-debugging-port={port + 2}"]
    options += ["--no-sandbox"] * (os.geteuid() == 0)
    wanted = {"goog:chromeOptions": {"binary": shutil.which("chromium"), "args": options}, "timeouts": {"script": 180_000}}
    with contextlib.ExitStack() as stack:
        files = functools.partial(SimpleHTTPRequestHandler, directory=directory)
        server = stack.enter_context(ThreadingHTTPServer(("127.0.0.1", port + 1), files))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        stack.callback(server.shutdown)
        stack.callback(stack.enter_context(subprocess.Popen(["chromedriver", f"--port={port}"], stdout=subprocess.DEVNULL)).terminate)
        until(is_ready)
        session = "/session/" + call("/session", {"capabilities": {"alwaysMatch": wanted}})["sessionId"]
        stack.callback(call, session, method="DELETE")
        # WebAuthn needs a domain, so the page cannot come from 127.0.0.1.
        call(f"{session}/url", {"url": f"http://localhost:{port + 1}/"})
        call(f"{session}/webauthn/authenticator", AUTHENTICATOR)
        yield lambda script, *arguments: call(f"{session}/execute/async", {"script": script, "args": arguments})
