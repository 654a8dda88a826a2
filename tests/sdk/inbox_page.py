"""Operates the inbox page as a person does, and provides the web server that stands before the inbox server or the node."""

import base64
import contextlib
import hashlib
import http.client
import ssl
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import quote, urlsplit

from network import free_ports, until

TAB, ENTER, ESCAPE = "\ue004", "\ue007", "\ue00c"

#: A wallet of ethers. It records the texts that it signs, and rejects the prompt with the number `wallet.rejected`.
WALLET = """
const account = new ethers.Wallet(arguments[0]);
window.wallet = { signed: [], prompts: 0, rejected: 0, statuses: [] };
window.ethereum = {
  async request({ method, params }) {
    if (method === "eth_requestAccounts") return [account.address.toLowerCase()];
    wallet.statuses.push(document.querySelector("dialog form [role=status]")?.textContent);
    if (method !== "personal_sign" || ++wallet.prompts === wallet.rejected) throw { code: 4001, message: "User rejected the request." };
    wallet.signed.push(ethers.toUtf8String(params[0]));
    return account.signMessage(ethers.getBytes(params[0]));
  },
};
return account.address;
"""


def make_certificate(file, host):
    """Writes a key and a self-signed certificate to a file, and returns the options with which Chromium finds and trusts that host."""
    request = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-subj", f"/CN={host}"]
    request += ["-addext", f"subjectAltName=DNS:{host}", "-keyout", "-"]
    file.write_bytes(subprocess.check_output(["openssl", "req", "-x509", *request], stderr=subprocess.DEVNULL))
    public = subprocess.check_output(["openssl", "pkey", "-in", file, "-pubout", "-outform", "DER"])
    pin = base64.b64encode(hashlib.sha256(public).digest()).decode()
    return [f"--ignore-certificate-errors-spki-list={pin}", f"--host-resolver-rules=MAP {host} 127.0.0.1", "--no-proxy-server"]


class Relay(ThreadingHTTPServer):
    """Forwards the requests below `prefix` to another server, and records them in `seen`.

    With a `certificate`, it speaks TLS. `hook(path, body, forward)` returns the body of the response. `forward(path)` fetches the real one.
    """

    daemon_threads = True

    def __init__(self, upstream, prefix="", certificate=None):
        super().__init__(("127.0.0.1", free_ports()), _Handler)
        if certificate:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(certificate)
            self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        self.upstream, self.prefix, self.hook, self.seen = urlsplit(upstream).netloc, prefix, None, []
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def handle_error(self, *_):
        """The browser drops its connections when it leaves a page."""


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_message(self, *_):
        pass

    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("content-length", 0)))
        self.server.seen.append((self.path, str(self.headers), body))
        if not self.path.startswith(self.server.prefix + "/"):
            self.send_error(404)
            return
        status, headers = 200, []

        def forward(path):
            nonlocal status, headers
            with contextlib.closing(http.client.HTTPConnection(self.server.upstream, timeout=60)) as connection:
                passed = {name: value for name, value in self.headers.items() if name.lower() not in ("host", "accept-encoding")}
                connection.request(self.command, path, body, passed)
                response = connection.getresponse()
                status, headers = response.status, response.getheaders()
                return response.read()

        path, hook = self.path.removeprefix(self.server.prefix), self.server.hook
        content = hook(path, body, forward) if hook else forward(path)
        self.send_response(status)
        for name, value in headers:
            if name.lower() not in ("content-length", "transfer-encoding", "connection", "date"):
                self.send_header(name, value)
        self.send_header("content-length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_POST = do_GET


def card(request):
    """Returns the selector of a request's card."""
    return f"article[data-id='{request['id']}']"


class Page:
    """The inbox page at `url` in a browser."""

    def __init__(self, browser, url):
        self.browser, self.url = browser, url

    def open(self, token=None):
        self.browser.call("/url", {"url": "about:blank"})
        self.browser.call("/url", {"url": self.url + (f"#token={quote(token)}" if token else "")})
        until(lambda: "Loading" not in self.text("#notice"))
        self.settle()

    def settle(self):
        until(lambda: not self.count("#inbox[aria-busy]"), 120)

    def refresh(self):
        self.settle()
        self.click("Refresh")
        self.settle()

    def show(self, name):
        """Opens the list with this name."""
        self.click(name, "nav")
        until(lambda: self.text("nav [aria-current]").startswith(name))
        self.settle()

    def count(self, selector):
        return self.browser.run("return document.querySelectorAll(arguments[0]).length", selector)

    def text(self, selector):
        """Returns the visible text of the elements that match a selector."""
        script = "return [...document.querySelectorAll(arguments[0])].filter(e => e.checkVisibility()).map(e => e.innerText).join('\\n')"
        return self.browser.run(script, selector)

    def _element(self, script, *arguments):
        found = self.browser.run(script, *arguments)
        assert found, (arguments, self.text("body"))
        return "/element/" + next(iter(found.values()))

    def click(self, label, within="body"):
        script = """return [...document.querySelectorAll(`${arguments[1]} :is(button, a, summary)`)]
            .find(e => e.checkVisibility() && e.innerText.startsWith(arguments[0]))"""
        self.browser.call(self._element(script, label, within) + "/click", {})

    def type(self, selector, text):
        field = self._element("return document.querySelector(arguments[0])", selector)
        self.browser.call(field + "/clear", {})
        self.browser.call(field + "/value", {"text": text})

    def press(self, key):
        presses = [{"type": "keyDown", "value": key}, {"type": "keyUp", "value": key}]
        self.browser.call("/actions", {"actions": [{"type": "key", "id": "keyboard", "actions": presses}]})

    def tab_to(self, selector):
        for _ in range(100):
            if self.browser.run("return document.activeElement.matches(arguments[0])", selector):
                return
            self.press(TAB)
        raise AssertionError(f"the keyboard does not reach {selector}")

    def choose_key(self, label):
        """Clicks one of the ways to choose a key, and returns the key's name."""
        self.click(label)
        until(lambda: self.text("#key-kind") or self.text("#notice"))
        assert not self.text("#notice")
        return self.browser.run("return document.querySelector('#key-name').textContent")

    def install_wallet(self, ethers, secret):
        """Gives the page a wallet until it is opened again, and returns the wallet's address."""
        self.browser.devtools("Runtime.evaluate", expression=ethers)
        return self.browser.run(WALLET, secret)

    def outcome(self):
        """Waits for the end of the dialog's action, and returns the result on its card or the dialog's error."""
        until(lambda: not self.count("dialog [aria-disabled]"), 120)
        return self.text("dialog [role=alert]") or self.text("output:focus")

    def confirm(self):
        self.click("", "dialog form")
        return self.outcome()

    def approve(self, request):
        self.click("Approve", card(request))
        return self.confirm()

    def errors(self):
        """Returns the uncaught exceptions and the violations of the content security policy since the last call."""
        return [entry["message"] for entry in self.browser.call("/se/log", {"type": "browser"}) if entry["source"] != "network"]

    def resize(self, width, height):
        self.browser.devtools("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=width < 600)

    def save_picture(self, path):
        path.write_bytes(base64.b64decode(self.browser.call("/screenshot")))
