"""Measures the disk space and memory of a devnet's validators, over time and at the end."""

import json
import os
import shutil
import time
from collections.abc import Callable, Sequence
from pathlib import Path

from method import Figures
from processes import MIB, Failed, disk_bytes, memory_bytes, output_of
from quorate_devnet import MeasuredDevnet

SAMPLE_SECONDS = 3
#: A run ends with a failure when less disk space than this is free.
FREE_BYTES_MIN = 2 * 2**30
#: A size is flat if it grows by less than this factor. Growth in proportion to the work would give a factor of 2.
FLAT_GROWTH = 1.1
#: The parts of a validator's data directory. The journal's size excludes the snapshots below it.
PARTS = {"store": "state", "journal": "journal/chain", "snapshots": "journal/chain/bases", "history": "history", "total": "."}


def growth(samples: Sequence[tuple[float, float]]) -> float | None:
    """Returns the largest size in the last quarter of the work over that in the second quarter, given (work, size) pairs.

    Pruning makes a size rise and fall, so the maxima of long intervals are compared. The first quarter fills the
    retention window. The result is `None` if a quarter has no sample.
    """
    done = max((work for work, _ in samples), default=0)
    second = [size for work, size in samples if done / 4 <= work <= done / 2]
    last = [size for work, size in samples if work >= done * 3 / 4]
    earlier = max(second, default=0.0)
    return max(last) / earlier if earlier else None


def written_bytes(path: Path) -> int:
    """Returns the size of a file without the zeros at its end, which a journal segment has until it is full."""
    with path.open("rb") as file:
        end = file.seek(0, os.SEEK_END)
        while end:
            start = file.seek(max(0, end - MIB))
            if content := file.read(end - start).rstrip(b"\0"):
                return start + len(content)
            end = start
    return 0


class Sampler:
    """Samples the first validator's disk use and the largest resident memory of any validator."""

    def __init__(self, devnet: MeasuredDevnet, work: Callable[[], float]) -> None:
        self.devnet, self.work = devnet, work
        self.samples: list[Figures] = []
        self.began = time.monotonic()

    def sample(self) -> None:
        """Takes one sample."""
        data = self.devnet.homes[0] / "data"
        if shutil.disk_usage(data).free < FREE_BYTES_MIN:
            raise Failed("the disk is nearly full. Prune with --retain-blocks, or set TMPDIR to a directory on a larger disk")
        sizes = {name: disk_bytes(data / path) for name, path in PARTS.items()}
        sizes["journal"] -= sizes["snapshots"]
        sizes["memory"] = max(memory_bytes(pid, "VmRSS") for pid in self.devnet.pids)
        sample = {"seconds": round(time.monotonic() - self.began), "work": self.work()}
        self.samples.append({**sample, **{f"{name}_mib": round(size / MIB, 1) for name, size in sizes.items()}})

    def sample_while(self, condition: Callable[[], bool]) -> None:
        """Takes samples until the condition is false, and one more."""
        while condition():
            self.sample()
            time.sleep(SAMPLE_SECONDS)
        self.sample()

    def figures(self) -> Figures:
        """Returns the peak memory, the largest sizes, and whether a pruning node's disk use is flat."""
        peak = max(memory_bytes(pid, "VmHWM") for pid in self.devnet.pids)
        figures = {"memory_peak_mib": peak / MIB}
        if isinstance(budget := self.devnet.settings.get("memory_bytes"), int):
            figures["memory_over_budget"] = peak / budget
        for name in [*PARTS, "memory"]:
            series = [(sample["work"], sample[f"{name}_mib"]) for sample in self.samples]
            if name in PARTS:
                figures[f"{name}_max_mib"] = max(size for _, size in series)
            if (factor := growth(series)) is not None:
                figures[f"{name}_growth"] = factor
        if "retain_blocks" in self.devnet.settings and "total_growth" in figures:
            figures["disk_is_flat"] = figures["total_growth"] < FLAT_GROWTH
            figures["first_block"] = self.devnet.metric("first_block")
        return figures


def final_sizes(devnet: MeasuredDevnet, transaction_bytes: float) -> Figures:
    """Stops the devnet, and returns the size of the store over its live bytes and of the journal over the transactions' bytes."""
    data = devnet.homes[0] / "data"
    # Merges and the compression of the last closed segment go on for a while after the load.
    previous = 0
    for _ in range(40):
        if previous == (previous := disk_bytes(data)):
            break
        time.sleep(SAMPLE_SECONDS)
    devnet.stop()
    # `ledger stats` opens the store, which can change its files.
    store = disk_bytes(data / PARTS["store"])
    journal = sum(written_bytes(path) for path in (data / PARTS["journal"]).iterdir() if path.is_file())
    stats = json.loads(output_of(devnet.program, "ledger", "stats", "--home", devnet.homes[0], "--json"))
    live = sum(kind["bytes"] for part in ("state", "indexes") for kind in stats[part].values())
    figures = {"store_over_live": store / live, "store_mib": store / MIB, "live_mib": live / MIB}
    # A pruned journal keeps parts of blocks that the statistics no longer count.
    if stats["first_block"] <= 1:
        figures |= {"journal_over_transactions": journal / (stats["transactions"] * transaction_bytes), "journal_mib": journal / MIB}
    return figures
