"""A devnet with emulated delay and bandwidth, as an application developer uses it."""

import json
import os
import signal

from quorate import Payment, steps

from network import SdkDevnet, until


def test_a_distant_devnet_commits_measures_its_links_and_restarts_a_validator(tmp_path):
    with SdkDevnet(tmp_path, 4, "--delay", "10,10,10,40", "--bandwidth", "4") as devnet, devnet.client() as client:
        me = client.account(devnet.admin)
        entries = [Payment([steps.put_data(me, bytes([number]), bytes(16_000))]) for number in range(30)]
        assert all(result.succeeded for result in me.send_many(entries))

        def round_trips():
            return [link["base_round_trip_us"] for link in json.loads(devnet.cli("why", "--links", "--json").stdout)["links"]]

        until(lambda: len(round_trips()) == 3)
        assert all(measured >= least for measured, least in zip(round_trips(), [20_000, 20_000, 80_000], strict=True))
        assert "Mbit/s" in devnet.cli("why", "--links").stdout and "Mbit/s" in devnet.rest("/explorer/network")
        assert 'quorate_link_round_trip_seconds{validator="3"' in devnet.rest("/metrics")
        assert "cannot add a validator" in devnet.cli("devnet", "--join", check=False).stderr
        os.kill(devnet.pids[3], signal.SIGKILL)
        until(lambda: len(round_trips()) == 2)
        devnet.cli("devnet", "--restart", "3")
        until(lambda: len(found := round_trips()) == 3 and found[2] >= 80_000)
