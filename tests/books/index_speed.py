#!/usr/bin/env python3
"""Measures a devnet's peak rate, and how fast `quorate index` catches up with that chain.

    tests/books/index_speed.py [--binary target/release/quorate]

The peak is the rate at which four validators without `history` commit transfers under overload. The indexer
then reads the whole chain from one of the idle validators into an empty database. Its time includes its start-up and exit.
Each figure is a median. The script starts PostgreSQL with the settings of docker/compose.yml, and uses TMPDIR for all data.
"""

import argparse
import contextlib
import json
import os
import tempfile
import time
from pathlib import Path
from statistics import median

from databases import Database, Server, Sqlite, postgres_server
from devnet import Devnet, free_ports, started

TARGET_RATIO = 2


def peak_rate(net: Devnet, options: argparse.Namespace) -> float:
    """Returns the median rate of commits under overload."""

    def bench(rate: float, seconds: int) -> float:
        arguments = ["--rate", int(rate), "--duration", seconds, "--accounts", options.accounts, "--clients", 4]
        return float(json.loads(net.cli("bench", "--network", net.directory, "--json", *arguments).stdout)["committed_per_s"])

    # The first run funds the accounts. The next ones find a rate that the chain cannot sustain.
    bench(100, 1)
    offered = options.rate
    while (committed := bench(offered, 2)) > 0.7 * offered:
        offered *= 2
    offered = max(offered / 2, min(offered, 1.6 * committed))
    rates = [bench(offered, options.seconds) for _ in range(options.runs)]
    assert median(rates) < 0.9 * offered, f"the chain sustained {offered:.0f} transactions/s, so its peak is higher"
    print(f"peak: {median(rates):,.0f} transactions/s ({min(rates):,.0f} to {max(rates):,.0f}), with {offered:,.0f} offered", flush=True)
    return median(rates)


def catch_up(net: Devnet, server: Server | None, verify: bool) -> tuple[int, float, float]:
    """Indexes the chain into an empty database. Returns the transactions, their rate, and the bytes stored for each."""
    with tempfile.TemporaryDirectory() as directory:
        database: Database = server.create("speed") if server else Sqlite(Path(directory, "speed.sqlite"))
        arguments = ["--database", database.location, "--exit-when-caught-up", "--json", *(["--genesis", net.genesis] if verify else [])]
        start = time.monotonic()
        output = net.cli("index", *arguments).stdout
        seconds = time.monotonic() - start
        count = json.loads(output.splitlines()[-1])["transactions"]
        assert database.rows("SELECT count(*) AS count FROM transactions") == [{"count": count}]
        if server:
            size = database.rows("SELECT pg_database_size('speed') AS bytes")[0]["bytes"]
            server.databases.pop().close()
            server.execute("DROP DATABASE speed")
        else:
            size = os.path.getsize(database.location)
    return count, count / seconds, size / count


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--binary", type=Path, default=Path("target/release/quorate"))
    parser.add_argument("--runs", type=int, default=5, help="the number of runs for each figure")
    parser.add_argument("--seconds", type=int, default=2, help="the time for which a run offers transactions")
    parser.add_argument("--rate", type=int, default=8000, help="the first rate to offer, which doubles until it is too high")
    parser.add_argument("--accounts", type=int, default=2000)
    parser.add_argument("--port", type=int, default=21200, help="the first port to try")
    options = parser.parse_args()
    print(f"{os.cpu_count()} cores, load {os.getloadavg()[0]:.1f}, medians of {options.runs}", flush=True)
    with contextlib.ExitStack() as stack:
        directory = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        net = stack.enter_context(started(options.binary.resolve(), directory / "net", 4, free_ports(options.port, 8), QUORATE_HISTORY="false"))
        peak = peak_rate(net, options)
        postgres = stack.enter_context(postgres_server(free_ports(options.port + 10, 1), "shared_buffers=256MB", "max_wal_size=4GB"))
        for name, server in (("SQLite", None), ("PostgreSQL", postgres)):
            for verify in (False, True):
                counts, rates, sizes = zip(*(catch_up(net, server, verify) for _ in range(options.runs)))
                ratio = median(rates) / peak
                print(
                    f"{name}, {'verified' if verify else 'unverified'}: {median(rates):,.0f} transactions/s "
                    f"({min(rates):,.0f} to {max(rates):,.0f}), {ratio:.1f} times the peak"
                    f"{'' if ratio >= TARGET_RATIO else f', BELOW the target of {TARGET_RATIO}'}. "
                    f"{counts[0]:,} transactions in {net.height():,} blocks, {median(sizes):,.0f} bytes each",
                    flush=True,
                )


if __name__ == "__main__":
    main()
