"""Each SDK pays exactly once while the primary dies, responses are lost, and its own process is killed again and again."""

import contextlib
import os
import random
import shutil
import signal
import subprocess
import sys
import threading
from collections import Counter
from pathlib import Path
from urllib.parse import quote

import pytest
from quorate import Signer

from network import EXAMPLES, TYPESCRIPT, Devnet, Proxy

PAYMENTS = int(os.environ.get("QUORATE_PAYMENTS", "200"))
KILLS = int(os.environ.get("QUORATE_KILLS", "3"))
#: After a restart, the client also repeats this many payments that it had reported, as if it had lost its last records.
FORGOTTEN = 20
LOSS = 0.03


def memos(devnet, url, receiver):
    """Counts the memos of the successful transfers to an account."""
    found, before = Counter(), ""
    devnet.urls[0] = url
    while True:
        page = devnet.rest(f"/v1/transactions?per_page=100&query={quote(f'account = {receiver} AND status = success')}{before}")
        for one in page["transactions"]:
            found.update(bytes.fromhex(step["memo"]).decode() for step in one["transaction"]["instructions"] if step["type"] == "transfer")
        if not page["next"]:
            return found
        before = f"&before={page['next']}"


@pytest.mark.parametrize("sdk", ["python blocking", "python async", "typescript", "rust"])
def test_every_payment_is_made_exactly_once(sdk, tmp_path, node_project):
    command = {
        # Optimising the WebAssembly core would double the CPU time of a process that lives so briefly.
        "typescript": ["node", "--liftoff-only", shutil.copy(TYPESCRIPT / "test/pay.js", node_project)],
        "rust": [EXAMPLES / "pay_many"],
    }.get(sdk, [sys.executable, Path(__file__).with_name("pay.py"), sdk.split()[-1]])
    draw, lost, receiver = random.Random(1), Counter(), Signer.generate().address

    def lose(request, forward):
        response = forward()
        if draw.random() >= LOSS:
            return response
        lost[request["method"]] += 1
        return None

    with Devnet(tmp_path, 4) as devnet, contextlib.ExitStack() as stack:
        urls = [stack.enter_context(Proxy(url, lose)).url for url in devnet.urls]
        wanted, paid, primary = [str(number) for number in range(PAYMENTS)], {}, None
        for life in range(KILLS + 1):
            remembered = set(list(paid)[:-FORGOTTEN])
            arguments = [*command, devnet.genesis, devnet.keys[1], str(receiver), *urls]
            with subprocess.Popen(arguments, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
                watchdog = threading.Timer(600, process.kill)
                watchdog.start()
                stack.callback(watchdog.cancel)
                process.stdin.write("\n".join(number for number in wanted if number not in remembered))
                process.stdin.close()
                for line in process.stdout:
                    paid[line.strip()] = True
                    if primary is None and len(paid) > PAYMENTS * 0.3:
                        primary = devnet.rest("/v1/status")["primary"]
                        os.kill(devnet.pid(primary), signal.SIGKILL)
                    if life < KILLS and len(paid) >= PAYMENTS * (life + 1) // (KILLS + 1):
                        process.kill()
            assert process.returncode == (-signal.SIGKILL if life < KILLS else 0)

        # Further payments fill any gap, so that no transaction of a killed process can execute after the count.
        survivors = [url for index, url in enumerate(devnet.urls) if index != primary]
        with devnet.client(survivors[:1]) as client:
            while client.api.pending_nonce(devnet.other)["pending"]:
                client.account(devnet.other).transfer(devnet.admin, client.native(1))
            client.account(devnet.other).transfer(devnet.admin, client.native(1))
            assert client.balance(receiver, client.native).units == PAYMENTS
        assert memos(devnet, survivors[0], receiver) == Counter(wanted)
        assert sorted(paid) == sorted(wanted) and lost["broadcast_tx_sync"] + lost["signed_tx_status"] > 0
