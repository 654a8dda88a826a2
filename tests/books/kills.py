"""Kills indexers and PostgreSQL with SIGKILL while the chain grows."""

import random
import signal
import subprocess
import time
from collections import Counter
from pathlib import Path

from databases import Database, Postgres
from devnet import ENVIRONMENT, Devnet, until

#: Returns one row if the tables hold exactly the blocks up to the stored height.
WHOLE_BLOCKS = """
SELECT height FROM chain
WHERE height + 1 = (SELECT count(*) FROM blocks) AND height = (SELECT max(height) FROM blocks)
  AND (SELECT sum(transactions) FROM blocks) = (SELECT count(*) FROM transactions)
  AND (SELECT count(*) FROM movements WHERE height > 0 AND kind <> 'contract')
    = (SELECT count(*) FROM events WHERE type IN ('transferred', 'minted', 'burned'))
"""


def indexed_height(database: Database) -> int:
    """Returns the stored height, and checks that no block is stored in part."""
    rows = database.rows(WHOLE_BLOCKS)
    assert len(rows) == 1, f"{database.name} holds a part of a block"
    return int(rows[0]["height"])


class Indexer:
    """A `quorate index` process that follows a devnet and verifies its blocks."""

    def __init__(self, net: Devnet, database: Database, log: Path) -> None:
        self.net, self.database, self.log = net, database, log
        self.start()

    def start(self) -> None:
        """Starts the process."""
        arguments = ["--rpc", self.net.url, "--database", self.database.location, "--genesis", str(self.net.genesis)]
        with self.log.open("w") as output:
            command = [str(self.net.program), "index", *arguments]
            self.process = subprocess.Popen(command, stdout=output, stderr=output, env=ENVIRONMENT)

    def is_running(self) -> bool:
        """Returns true, or fails with the log if the process has ended."""
        assert self.process.poll() is None, f"the indexer of {self.database.name} has ended:\n{self.log.read_text()}"
        return True

    def wait_for(self, height: int) -> None:
        """Waits until this process has reported progress and the database has reached a height."""
        until("the indexer reports", lambda: self.is_running() and "transactions/s" in self.log.read_text())
        until(f"block {height} is indexed", lambda: self.is_running() and indexed_height(self.database) >= height)

    def pause_in_a_write(self) -> None:
        """Pauses the process at a moment when it has a write transaction open."""
        deadline = time.monotonic() + 120
        while self.is_running():
            self.process.send_signal(signal.SIGSTOP)
            if self.database.is_being_written():
                return
            self.process.send_signal(signal.SIGCONT)
            assert time.monotonic() < deadline, "the indexer does not write"
            time.sleep(0.002)

    def kill(self) -> None:
        """Kills the process."""
        self.process.kill()
        self.process.wait()

    def stop(self) -> None:
        """Stops the process with SIGTERM, which must be a clean exit."""
        self.process.terminate()
        assert self.process.wait(60) == 0, self.log.read_text()


def kill_repeatedly(indexer: Indexer, kills: int, choices: random.Random) -> Counter[str]:
    """Kills an indexer `kills` times, and its PostgreSQL server as often. Returns a count for each kind of kill.

    Every other kill happens during a write transaction. The others happen at a random moment, including start-up.
    """
    database, counts = indexer.database, Counter[str]()

    def choose_moment(number: int, victim: str) -> None:
        counts[f"kills of {victim}"] += 1
        if number % 2:
            indexer.wait_for(indexer.net.height())
            indexer.pause_in_a_write()
            counts[f"kills of {victim} aimed at an open write transaction"] += 1
        else:
            time.sleep(choices.random() ** 2 * 0.4)
        indexer.is_running()

    for number in range(kills):
        choose_moment(number, f"the {database.name} indexer")
        indexer.kill()
        time.sleep(choices.random() * 0.3)
        indexer.start()
        if isinstance(database, Postgres):
            # An indexer only retries a database that it has reached before.
            indexer.wait_for(0)
            if number == 0:
                # The checks need the tables, so their creation must not be among the lost commits.
                database.execute("CHECKPOINT")
            choose_moment(number, "PostgreSQL")
            before = indexed_height(database)
            database.server.kill()
            indexer.process.send_signal(signal.SIGSTOP)
            database.server.start()
            counts["kills of PostgreSQL that lost commits"] += indexed_height(database) < before
            indexer.process.send_signal(signal.SIGCONT)
            indexer.wait_for(indexer.net.height())
            if number % 2:
                # The next kill is one at a random moment, which should be able to hit a start-up.
                indexer.stop()
                indexer.start()
    return counts
