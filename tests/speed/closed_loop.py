"""A client that sends batches on several connections, and keeps a fixed number of transactions in flight."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import method
from processes import Failed

#: The time between two requests for new blocks.
POLL_SECONDS = 0.01

#: The batches of one connection, and the function that sends one of them.
Lane = tuple[Iterable[Sequence[Any]], Callable[[Sequence[Any]], None]]


class ClosedLoop:
    """A running `method.Load`. `newly_committed` returns the number of transactions in the blocks since its last call."""

    def __init__(self, lanes: Sequence[Lane], newly_committed: Callable[[], int], in_flight: int) -> None:
        self.newly_committed, self.in_flight = newly_committed, in_flight
        self.sent, self.in_blocks, self.is_over = 0, 0, False
        self.changed = threading.Condition()
        self.threads = ThreadPoolExecutor(len(lanes))
        self.senders = [self.threads.submit(self.send, lane) for lane in lanes]

    def send(self, lane: Lane) -> None:
        """Sends the batches of one connection whenever there is room."""
        batches, send_batch = lane
        for batch in batches:
            with self.changed:
                while not self.is_over and self.sent - self.in_blocks + len(batch) > self.in_flight:
                    self.changed.wait()
                if self.is_over:
                    return
                self.sent += len(batch)
            send_batch(batch)

    def poll(self) -> None:
        """Counts the transactions of new blocks, and raises the error of a sender that has failed."""
        time.sleep(POLL_SECONDS)
        if count := self.newly_committed():
            with self.changed:
                self.in_blocks += count
                self.changed.notify_all()
        for sender in self.senders:
            if sender.done():
                sender.result()

    def run(self, seconds: float) -> None:
        """Follows the chain while all senders work."""
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.poll()
            if any(sender.done() for sender in self.senders):
                raise Failed("the client has run out of signed transactions. Raise --ceiling")

    def committed(self) -> int:
        """Returns the number of transactions in blocks."""
        return self.in_blocks

    def drain(self) -> None:
        """Waits until the senders have ended and their transactions are committed, and checks that none was committed twice."""
        counted, counted_at = self.in_blocks, time.monotonic()
        while True:
            has_ended = all(sender.done() for sender in self.senders)
            self.poll()
            if has_ended and self.in_blocks >= self.sent:
                break
            if self.in_blocks > counted:
                counted, counted_at = self.in_blocks, time.monotonic()
            elif time.monotonic() > counted_at + method.STALL_SECONDS:
                raise Failed(f"{self.sent - self.in_blocks} transactions are pending, but nothing was committed for {method.STALL_SECONDS} s")
        if self.in_blocks != self.sent:
            raise Failed(f"{self.in_blocks} transactions were committed, but {self.sent} were sent")

    def close(self) -> None:
        """Ends the senders."""
        with self.changed:
            self.is_over = True
            self.changed.notify_all()
        self.threads.shutdown()

    def finish(self) -> None:
        """Ends the senders, and waits for the pending transactions."""
        self.close()
        self.drain()
