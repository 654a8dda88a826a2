"""Runs the code of the guides in `docs/building`, with the packages installed from the files that were built."""

import functools
import os
import shutil
import subprocess
import sys
import threading
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import unquote

import pytest

from guides import blocks, expected_output
from network import EXAMPLES, ROOT, TYPESCRIPT, SdkDevnet, free_ports, needs, run, until


@pytest.fixture(scope="module")
def fresh(tmp_path_factory, node_project):
    """A devnet whose directory has the TypeScript package."""
    directory = tmp_path_factory.mktemp("guides")
    (directory / "node_modules").symlink_to(node_project / "node_modules")
    with SdkDevnet(directory, 4) as devnet:
        yield devnet


@pytest.mark.parametrize(
    ("page", "language", "command"),
    [
        ("first-transaction-python.md", "python", [sys.executable, "guide.py"]),
        ("first-transaction-typescript.md", "js", ["node", "guide.mjs"]),
        ("first-transaction-curl.md", "sh", ["bash", "-euo", "pipefail", "guide.sh"]),
        ("payments-backend.md", "python", [sys.executable, "guide.py"]),
        ("statements.md", "python", [sys.executable, "guide.py"]),
        ("delivery-versus-payment.md", "js", ["node", "guide.mjs"]),
    ],
)
def test_a_guide_prints_what_it_shows(fresh, page, language, command):
    needs(*(["curl", "jq", "xxd", "openssl"] if language == "sh" else []))
    code = blocks(page, language, fresh)
    is_first = page.startswith("first") and language != "sh"
    assert not is_first or len([line for line in code[0].splitlines() if line]) <= 10
    # A tutorial's blocks are the parts of one program, and the blocks of the other guides are alternatives.
    # The second block of the TypeScript guide needs a browser.
    for program in code[: 1 if language == "js" else None] if is_first else ["\n".join(code)]:
        (fresh.cwd / command[-1]).write_text(program)
        printed = run(*command, cwd=fresh.cwd, env=fresh.environment()).stdout
        assert expected_output(page).search(printed), printed


def test_the_rust_guide_is_the_example_and_runs(fresh):
    code = blocks("first-transaction-rust.md", "rust")[0]
    assert code in (ROOT / "rpc/sdk/rust/examples/first_transfer.rs").read_text()
    assert len([line for line in code.split("async fn main", 1)[1].splitlines()[1:-1] if line]) <= 10
    printed = run(EXAMPLES / "first_transfer", cwd=fresh.cwd, env=fresh.environment()).stdout
    assert expected_output("first-transaction-rust.md").search(printed), printed


def test_the_browser_page_makes_a_verified_transfer(fresh, tmp_path):
    needs("chromium")
    reports = []

    class Files(SimpleHTTPRequestHandler):
        def log_message(self, *_):
            reports.extend([unquote(self.path)] if self.path.startswith("/report") else [])

    # The page shows its result in the body, which this script sends back.
    report = """<script>const report = (text) => fetch("/report?" + encodeURIComponent(text));
    onerror = report; new MutationObserver(() => /paid/.test(document.body?.innerText) && report(document.body.innerText))
      .observe(document, { childList: true, subtree: true });</script>"""
    (fresh.cwd / "page.html").write_text(report + blocks("first-transaction-typescript.md", "html", fresh)[0])
    options = ["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking"]
    options += ["--disable-component-update", "--disable-sync", f"--user-data-dir={tmp_path}"]
    options += ["--no-sandbox"] * (os.geteuid() == 0)
    with ThreadingHTTPServer(("127.0.0.1", free_ports()), functools.partial(Files, directory=fresh.cwd)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        with subprocess.Popen(["chromium", *options, f"http://127.0.0.1:{server.server_port}/page.html"], stderr=subprocess.DEVNULL) as browser:
            try:
                assert "paid at height" in until(lambda: reports, 180)[0]
            finally:
                browser.terminate()
                server.shutdown()


def test_the_typescript_tests_pass(devnet, version_3, node_project):
    tests = [shutil.copy(test, node_project) for test in TYPESCRIPT.glob("test/*.test.js")]
    variables = {"QUORATE_ROOT": str(ROOT), "QUORATE_DEVNET": str(devnet.directory), "QUORATE_BYTE_CHANGES": os.environ.get("QUORATE_BYTE_CHANGES", "500")}
    earlier, _ = version_3
    variables |= {"QUORATE_VERSION_3_RPC": earlier.urls[0], "QUORATE_VERSION_3_KEY": str(earlier.keys[0])}
    assert "# fail 0" in run("node", "--test", "--test-reporter=tap", *tests, env=devnet.environment(**variables), timeout=900).stdout
