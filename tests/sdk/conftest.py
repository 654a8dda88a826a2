"""The fixtures that the SDK tests share."""

import contextlib
import functools
import os
from collections.abc import Iterator

import pytest
from quorate import Client

from adapters import SDKS, Adapter, command_of
from network import WORK, SdkDevnet, run

# The tests' own HTTP clients follow the machine's proxy settings, which package managers still need.
os.environ["no_proxy"] = "127.0.0.1,localhost," + os.environ.get("no_proxy", os.environ.get("NO_PROXY", ""))


@pytest.fixture(scope="session")
def devnet(tmp_path_factory):
    """Four validators, for the tests that stop none. Each test uses accounts of its own."""
    with SdkDevnet(tmp_path_factory.mktemp("devnet"), 4, ethereum=True) as devnet:
        yield devnet


@pytest.fixture(scope="session")
def version_3(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[SdkDevnet, Client]]:
    """A chain of protocol version 3, on which an account's first signature is its consent, and a client of it."""
    with SdkDevnet(tmp_path_factory.mktemp("version-3"), 1, "--protocol-version", "3") as devnet, devnet.client() as client:
        yield devnet, client


@pytest.fixture
def client(devnet):
    with devnet.client() as client:
        yield client


@pytest.fixture
def me(devnet, client):
    """A new account with 1,000 UNIT."""
    return client.account(devnet.fund())


@pytest.fixture(scope="session")
def node_project(tmp_path_factory):
    """A project outside the checkout that has installed the packed TypeScript SDK."""
    directory = tmp_path_factory.mktemp("node")
    (directory / "package.json").write_text('{"type": "module"}')
    run("npm", "install", "--no-audit", "--no-fund", next(WORK.glob("packages/*.tgz")), cwd=directory)
    return directory


@pytest.fixture(scope="session")
def adapter_of(request):
    """A function that returns the running adapter of an SDK, which all tests share."""
    with contextlib.ExitStack() as stack:
        yield functools.cache(lambda name: stack.enter_context(Adapter(command_of(name, lambda: request.getfixturevalue("node_project")))))


@pytest.fixture(params=SDKS, ids="{}_sdk".format)
def adapter(request, adapter_of):
    """Runs a test once for every SDK."""
    return adapter_of(request.param)


def pytest_collection_modifyitems(items):
    """Runs the tests of the shared devnet last, because it uses CPU time for an empty block each second once it has started."""
    # A module can override the fixture with a devnet of its own.
    items.sort(key=lambda item: "devnet" in item.fixturenames and not hasattr(item.module, "devnet"))


def pytest_terminal_summary(terminalreporter):
    """Prints the skipped tests in the form that `tests/run` reports."""
    for report in terminalreporter.stats.get("skipped", []):
        terminalreporter.write_line(f"{report.nodeid.split('::')[-1].split('[')[0]} is skipped: {report.longrepr[2]}")
