#!/usr/bin/env python3
"""Measures what the node's own index costs at the peak rate of four validators.

    tests/books/index_cost.py [--binary target/release/quorate]

It alternates between three new chains: without an index, with the default index of lists, and with `history`. No setting
turns the lists off, so the first chain has a file in place of each index's directory. Each figure is a median.
"""

import argparse
import json
import shutil
import tempfile
from pathlib import Path
from statistics import median

from devnet import ApiError, Devnet, free_ports, started

#: The error that a list of accounts and a chart give on each kind of chain, which shows that it is set up as intended.
KINDS = {"no index": ["behind", "not_indexed"], "lists": [None, "not_indexed"], "history": [None, None]}


def error_of(net: Devnet, method: str, **params: str) -> str | None:
    """Returns the reason why a method fails, if it does."""
    try:
        net.call(method, **params)
    except ApiError as error:
        return error.reason
    return None


def measure(kind: str, options: argparse.Namespace) -> tuple[float, float]:
    """Returns the committed transactions per second, and a validator's CPU time for each in microseconds."""
    with tempfile.TemporaryDirectory() as temporary:
        directory, port = Path(temporary, "net"), free_ports(options.port, 8)
        with started(options.binary, directory, 4, port):
            pass
        for index in directory.glob("validator-*/data/history") if kind == "no index" else []:
            shutil.rmtree(index)
            index.touch()
        with started(options.binary, directory, 4, port, QUORATE_HISTORY=str(kind == "history").lower()) as net:
            address = net.manifest["accounts"][0]["address"]
            assert [error_of(net, "list_accounts"), error_of(net, "balance_history", address=address)] == KINDS[kind]
            load = ["--rate", options.rate, "--duration", options.seconds, "--accounts", options.accounts, "--clients", 4]
            run = json.loads(net.cli("bench", "--network", directory, "--json", *load).stdout)
    assert run["committed_per_s"] < 0.9 * options.rate, "the chain sustained the load, so raise --rate"
    validators = [process for process in run["processes"] if process["name"].startswith("validator")]
    return run["committed_per_s"], median(process["cpu_us_per_committed"] for process in validators)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--binary", type=Path, default=Path("target/release/quorate"))
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--rate", type=int, default=20_000, help="the offered rate, which must be above the peak")
    parser.add_argument("--seconds", type=int, default=4)
    parser.add_argument("--accounts", type=int, default=2000)
    parser.add_argument("--port", type=int, default=21300, help="the first port to try")
    options = parser.parse_args()
    rounds = [{kind: measure(kind, options) for kind in KINDS} for _ in range(options.runs)]
    baseline = median(one["no index"][0] for one in rounds)
    for kind in KINDS:
        rates, times = zip(*(one[kind] for one in rounds))
        print(
            f"{kind}: {median(rates):,.0f} transactions/s ({min(rates):,.0f} to {max(rates):,.0f}), "
            f"{median(rates) / baseline:.2f} of the peak without an index, {median(times):.1f} µs of CPU time each"
        )


if __name__ == "__main__":
    main()
