"""Drives Chromium through WebDriver, with a virtual authenticator for passkeys."""

import contextlib
import functools
import json
import os
import shutil
import subprocess
import threading
import urllib.error
import urllib.request
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer

from network import free_ports, until

AUTHENTICATOR = {"protocol": "ctap2", "transport": "internal", "hasResidentKey": True, "hasUserVerification": True, "isUserVerified": True}


class Browser:
    """A WebDriver session. `authenticator` is the path of its virtual authenticator."""

    def __init__(self, url):
        self.url, self.authenticator = url, None

    def call(self, path, body=None, method=None):
        request = urllib.request.Request(self.url + path, None if body is None else json.dumps(body).encode(), method=method)
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=240) as response:
                return json.load(response)["value"]
        except urllib.error.HTTPError as error:
            raise AssertionError(f"{path}: {json.load(error)['value']['message']}") from None

    def run(self, script, *arguments):
        """Runs the body of a function in the page, and returns its result."""
        return self.call("/execute/sync", {"script": script, "args": arguments})

    def devtools(self, command, **params):
        return self.call("/goog/cdp/execute", {"cmd": command, "params": params})


@contextlib.contextmanager
def chromium(profile, more_options=()):
    """Yields a browser with a virtual authenticator that has no passkey yet."""
    port = free_ports()
    browser = Browser(f"http://127.0.0.1:{port}")

    def is_ready():
        with contextlib.suppress(OSError):
            return browser.call("/status")["ready"]

    options = ["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking"]
    options += ["--disable-component-update", "--disable-sync", f"--user-data-dir={profile}", f"--remote-debugging-port={port + 1}"]
    options += ["--no-sandbox"] * (os.geteuid() == 0)
    options += more_options
    wanted = {"goog:chromeOptions": {"binary": shutil.which("chromium"), "args": options}, "timeouts": {"script": 180_000}}
    wanted["goog:loggingPrefs"] = {"browser": "SEVERE"}
    with contextlib.ExitStack() as stack:
        stack.callback(stack.enter_context(subprocess.Popen(["chromedriver", f"--port={port}"], stdout=subprocess.DEVNULL)).terminate)
        until(is_ready)
        browser.url += "/session/" + browser.call("/session", {"capabilities": {"alwaysMatch": wanted}})["sessionId"]
        stack.callback(browser.call, "", method="DELETE")
        browser.authenticator = "/webauthn/authenticator/" + browser.call("/webauthn/authenticator", AUTHENTICATOR)
        yield browser


@contextlib.contextmanager
def browser_with_passkeys(directory, profile):
    """Opens a page on localhost that serves `directory`, and yields a function that runs an asynchronous script in it."""
    files = functools.partial(SimpleHTTPRequestHandler, directory=directory)
    with ThreadingHTTPServer(("127.0.0.1", free_ports()), files) as server, chromium(profile) as browser:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            # WebAuthn needs a domain, so the page cannot come from 127.0.0.1.
            browser.call("/url", {"url": f"http://localhost:{server.server_port}/"})
            yield lambda script, *arguments: browser.call("/execute/async", {"script": script, "args": arguments})
        finally:
            server.shutdown()
