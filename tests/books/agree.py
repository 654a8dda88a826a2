#!/usr/bin/env python3
"""Checks that statements, the SQL index and proven balances agree after a random workload with every kind of instruction.

    tests/books/agree.py PROGRAM           one validator, and 4 kills of each indexer and of PostgreSQL
    tests/books/agree.py PROGRAM --long    four validators, and 50 kills

It indexes into SQLite and PostgreSQL, runs the queries of docs/building/sql-index.md, and checks the indexer's errors. It
needs the `sqlite3` shell and the PostgreSQL server, which it starts itself (Debian: apt-get install sqlite3 postgresql).
"""

import argparse
import contextlib
import random
import tempfile
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from compare import (
    Periods,
    check_blocks,
    check_manual,
    check_records,
    check_state,
    read_tables,
    same,
)
from databases import Database, Sqlite, postgres_server
from devnet import FIRST_PORT, free_ports, started
from index_failures import check_failures, check_migrated_parameter, fails, index
from kills import Indexer, kill_repeatedly
from register import check_register
from workload import Workload

STARTED = time.monotonic()


def report(text: str) -> None:
    print(f"{time.monotonic() - STARTED:5.0f} s  {text}", flush=True)


def listed(counts: Counter[str]) -> str:
    return ", ".join(f"{count} {what}" for what, count in counts.items())


def follow_with_kills(workload: Workload, indexers: list[Indexer], rounds: int, kills: int, seed: int) -> None:
    """Runs the workload, and extends it until all kills are done. Leaves the databases at the chain's height."""
    net = workload.net
    with ThreadPoolExecutor(len(indexers)) as pool:
        killers = [pool.submit(kill_repeatedly, one, kills, random.Random(f"{seed} {one.database.name}")) for one in indexers]
        workload.run(rounds, pause=0.05)
        while not all(killer.done() for killer in killers):
            workload.round()
            time.sleep(0.15)
        for killer in killers:
            report(listed(killer.result()))
    for indexer in indexers:
        indexer.wait_for(net.height())
        fails(index(net, indexer.database.location), "another `quorate index` is writing")
        indexer.stop()
        same("the verified height", indexer.database.rows("SELECT verified_height FROM chain")[0]["verified_height"], net.height())


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=Path)
    parser.add_argument("--long", action="store_true")
    parser.add_argument("--kills", type=int, help="the number of kills of each process")
    parser.add_argument("--seed", type=int, help="the workload's seed [default: 1, or a random one with --long]")
    parser.add_argument("--port", type=int, default=FIRST_PORT, help="the first port to try")
    options = parser.parse_args()
    validators, rounds, kills, periods = (4, 100, 50, 2) if options.long else (1, 25, 4, 1)
    if options.seed is None:
        options.seed = random.randrange(10**6) if options.long else 1
    report(f"seed {options.seed}")
    with contextlib.ExitStack() as stack:
        directory = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        # The migrated databases stand for those of releases that had no protocol version 4.
        port = free_ports(options.port, 8)
        net = stack.enter_context(started(options.program.resolve(), directory / "net", validators, port, "--protocol-version=3"))
        # With asynchronous commits, a kill also loses transactions that the indexer has seen succeed.
        server = stack.enter_context(postgres_server(free_ports(options.port + 10, 1), "synchronous_commit=off", "wal_writer_delay=10s"))
        databases: list[Database] = [Sqlite(directory / "index.sqlite"), server.create("books")]
        indexers = [Indexer(net, database, directory / f"{database.name}.log") for database in databases]
        for indexer in indexers:
            stack.callback(indexer.kill)
        workload = Workload(net, options.seed, hostile=True)
        follow_with_kills(workload, indexers, rounds, kills if options.kills is None else options.kills, options.seed)

        tables = read_tables(databases[0])
        kinds = check_blocks(net, tables)
        check_state(net, tables)
        check_records(workload, tables)
        sizes = Counter({name: len(tables[name]) for name in ("blocks", "transactions", "events", "movements", "accounts", "assets")})
        report(f"the tables match the node and the workload: {listed(sizes)}, all {kinds} kinds of instruction")
        others = databases[1:] + check_failures(net, directory, server, options.port + 20)
        report("false blocks, another chain, a pruned node, other schemas and unusable databases are rejected")
        for database in others:
            for name, rows in read_tables(database).items():
                same(f"the table {name} in {database.name}", rows, tables[name])
        report(f"{1 + len(others)} databases, indexed with and without kills, have identical rows")
        report(f"{check_manual(databases, tables)} queries of the manual return rows")
        counts = Periods(net, databases, tables, random.Random(options.seed)).check_all(periods)
        report(f"statements, {' and '.join(one.name for one in databases)} and proofs agree: {listed(counts)}")
        for database in databases:
            check_migrated_parameter(net, database)
        check_register(net.program, directory, server, options.port + 20)
        report("forced transfers, holds and membership match the node, also after a migration and on a successor chain")


if __name__ == "__main__":
    main()
