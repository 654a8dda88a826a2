"""The Python SDK in forked processes, under a limit of the address space, and without a cache."""

import os
import signal
import sys
import threading
from pathlib import Path
from typing import Any

import pytest
from quorate import Account, CallbackSigner, Client, Proof, _compiler, errors

from network import Proxy, SdkDevnet, run

pytestmark = pytest.mark.filterwarnings("ignore:.*multi-threaded.*fork:DeprecationWarning")
linux_only = pytest.mark.skipif(sys.platform != "linux", reason="it needs Linux")
#: Each of these objects takes fifty times more memory than its text.
WORTHLESS = [{"a": 0}] * 200_000
MIB = 1024 * 1024


def succeeds_in_child(action: Any) -> bool:
    """Forks, and returns whether the action returns in the child."""
    if (child := os.fork()) == 0:
        status = 1
        try:
            signal.signal(signal.SIGALRM, signal.SIG_DFL)
            signal.alarm(60)
            action()
            status = 0
        finally:
            os._exit(status)
    return os.waitpid(child, 0)[1] == 0


def resident_bytes() -> int:
    return int(Path("/proc/self/statm").read_text().split()[1]) * os.sysconf("SC_PAGESIZE")


def test_a_client_works_in_a_child_although_another_thread_was_in_the_core(devnet: SdkDevnet, client: Client) -> None:
    def keep_busy() -> None:
        while not finished.is_set():
            client._core.run("sign", seed="11" * 32, messages=["00"] * 20)

    finished, thread = threading.Event(), threading.Thread(target=keep_busy)
    thread.start()
    try:
        assert all(succeeds_in_child(lambda: client.api.account(devnet.admin)) for _ in range(10))
    finally:
        finished.set()
        thread.join()


def test_a_child_does_not_wait_for_a_nonce_that_a_thread_of_its_parent_holds(devnet: SdkDevnet, client: Client, me: Account) -> None:
    def stall(message: bytes) -> bytes:
        if stalled is not None:
            has_nonce.set()
            finished.wait()
        return me._signers[0].sign(message)

    has_nonce, finished = threading.Event(), threading.Event()
    stalled = None  # The test signature must not stall.
    stalled = client.account(CallbackSigner(me._signers[0].public_key, stall))
    thread = threading.Thread(target=stalled.transfer, args=(devnet.other, client.native(1)))
    thread.start()
    try:
        assert has_nonce.wait(60) and succeeds_in_child(lambda: me.transfer(devnet.other, client.native(2)))
    finally:
        finished.set()
        thread.join()
    assert me.balance(client.native).units == 997


@linux_only
def test_memory_is_given_back_after_a_worthless_proof_from_a_file_or_a_node(devnet: SdkDevnet, me: Account) -> None:
    def hook(request: Any, forward: Any) -> Any:
        return {"result": {"proof": WORTHLESS}} if is_lying and request["method"] == "account" else forward()

    is_lying, file = False, Proof(b"[" + b'{"a":0},' * len(WORTHLESS) + b"0]")
    with Proxy(devnet.urls[0], hook) as proxy, devnet.client([proxy.url]) as client:
        client.api.account(me)
        before, is_lying = resident_bytes(), True
        with pytest.raises(errors.Unverified):
            file.verify(devnet.genesis)
        with pytest.raises(errors.Unverified):
            client.proof("account", address=me)
        assert client._core._instance.memory_bytes > 64 * MIB and resident_bytes() - before < 32 * MIB
        is_lying = False
        assert client.balance(me, client.native).units == 1000


@linux_only
def test_clients_start_without_a_cache_in_2_gib_and_survive_a_proof_that_exhausts_them(devnet: SdkDevnet) -> None:
    program = f"""
import resource
resource.setrlimit(resource.RLIMIT_AS, (2 << 30, 2 << 30))
from quorate import Client, Proof, QuorateError, Signer
clients = [Client("{devnet.urls[0]}", genesis="{devnet.genesis}") for _ in range(8)]
proof = clients[7].proof("account", address=Signer.from_file("{devnet.keys[0]}"))
used = int(open("/proc/self/statm").read().split()[0]) * resource.getpagesize()
resource.setrlimit(resource.RLIMIT_AS, (used + (64 << 20), 2 << 30))
try:
    Proof(b"[" + b'{{"a":0}},' * 200_000 + b"0]").verify("{devnet.genesis}")
except QuorateError as error:
    print(error)
print(proof.verify("{devnet.genesis}")["method"])
"""
    printed = run(sys.executable, "-c", program, env=devnet.environment(XDG_CACHE_HOME="/dev/null")).stdout
    assert printed.endswith("ran out of memory\naccount\n"), printed


def test_the_cache_is_used_only_if_it_is_intact_and_private(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    engine, empty = _compiler.wasmtime.Engine(), _compiler.EMPTY_MODULE
    for number in range(_compiler.CACHED_MODULES + 1):
        file = _compiler._cache_file(bytes([number]))
        assert _compiler._load(engine, file) is None and _compiler._compile_into(file, engine, empty)
    assert _compiler._load(engine, file) and len(list(file.parent.iterdir())) == _compiler.CACHED_MODULES
    file.chmod(0o666)
    assert _compiler._load(engine, file) is None
    file.chmod(0o644)
    link = tmp_path / "link"
    link.symlink_to(file)
    assert _compiler._load(engine, link) is None
    status = tuple(file.stat())
    assert not _compiler._is_private(os.stat_result((*status[:4], os.geteuid() + 1, *status[5:])))
    file.write_bytes(file.read_bytes() + b"\0")
    assert _compiler._load(engine, file) is None
    file.parent.chmod(0o777)
    assert _compiler._cache_file(empty) is None
