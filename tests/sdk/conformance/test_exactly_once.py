"""Each SDK pays exactly once while validators die, responses are lost, and its own process is killed again and again."""

import contextlib
import os
import random
import signal
from collections import Counter
from urllib.parse import quote

import pytest
from quorate import Signer

from adapters import SDKS, Adapter, command_of
from network import Proxy, SdkDevnet

PAYMENTS = int(os.environ.get("QUORATE_PAYMENTS", "200"))
KILLS = int(os.environ.get("QUORATE_KILLS", "3"))
NODE_KILLS = int(os.environ.get("QUORATE_NODE_KILLS", "1"))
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


def kill_validator(devnet, killed):
    """Restarts the validator that was killed last, and kills the primary, or the next validator if that is the same one."""
    alive = (killed[-1] + 1) % 4 if killed else 0
    primary = devnet.rest("/v1/status", node=alive)["primary"]
    if killed:
        devnet.cli("devnet", "--restart", killed[-1])
    killed.append(alive if killed[-1:] == [primary] else primary)
    os.kill(devnet.pids[killed[-1]], signal.SIGKILL)


@pytest.mark.parametrize("name", [*SDKS, "python_async"], ids="{}_sdk".format)
def test_every_payment_is_made_exactly_once(name, tmp_path, request):
    command = command_of(name, lambda: request.getfixturevalue("node_project"))
    draw, lost, receiver = random.Random(1), Counter(), Signer.generate().address

    def lose(request, forward):
        response = forward()
        is_first_submission = request["method"] == "broadcast_tx_sync" and not lost["broadcast_tx_sync"]
        if draw.random() >= LOSS and not is_first_submission:
            return response
        lost[request["method"]] += 1
        return None

    with SdkDevnet(tmp_path, 4) as devnet, contextlib.ExitStack() as stack:
        urls = [stack.enter_context(Proxy(url, lose)).url for url in devnet.urls]
        wanted, paid, killed = [str(number) for number in range(PAYMENTS)], {}, []
        for life in range(KILLS + 1):
            remembered = set(list(paid)[:-FORGOTTEN])
            with Adapter(command) as sdk:
                sdk.use(devnet, *urls)
                sdk.start("pay", key=devnet.keys[1], to=receiver, references=[number for number in wanted if number not in remembered])
                while number := sdk.next_line().get("paid"):
                    paid[number] = True
                    if len(killed) < NODE_KILLS and len(paid) > PAYMENTS * (len(killed) + 0.3) / NODE_KILLS:
                        kill_validator(devnet, killed)
                    if life < KILLS and len(paid) >= PAYMENTS * (life + 1) // (KILLS + 1):
                        break
        assert len(killed) == NODE_KILLS

        # Further payments fill any gap, so that no transaction of a killed process can execute after the count.
        survivors = [url for index, url in enumerate(devnet.urls) if index != killed[-1]]
        with devnet.client(survivors[:1]) as client:
            while client.api.pending_nonce(devnet.other)["pending"]:
                client.account(devnet.other).transfer(devnet.admin, client.native(1))
            client.account(devnet.other).transfer(devnet.admin, client.native(1))
            assert client.balance(receiver, client.native).units == PAYMENTS
        assert memos(devnet, survivors[0], receiver) == Counter(wanted)
        assert sorted(paid) == sorted(wanted) and lost["broadcast_tx_sync"] + lost["signed_tx_status"] > 0
