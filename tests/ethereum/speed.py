#!/usr/bin/env python3
"""Compares ERC-20 transfers with native transfers on four validators.

    tests/ethereum/speed.py PROGRAM [EARLIER_PROGRAM]

Each workload gets a new devnet in every round, and the workloads take turns. The rate is measured while more is offered
than the network can commit. With a second program, its native transfers are measured too. Uses ports 27300 to 27307.
"""

import json
import os
import signal
import statistics
import subprocess
import sys
import tempfile

ROUNDS = 5
OFFERED = {"transfer": 24_000, "erc20": 8_000}


def measure(program: str, kind: str) -> dict[str, float]:
    """Runs one workload on a new devnet, first at a low rate and then above its peak."""
    with tempfile.TemporaryDirectory() as directory:
        command = [program, "devnet", "--dir", f"{directory}/net", "--base-port", "27300"]
        environment = {**os.environ, "QUORATE_HISTORY": "false"}
        with subprocess.Popen(
            command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True
        ) as devnet:
            try:
                if not any(line.startswith("ready") for line in devnet.stdout or []):
                    sys.exit("the devnet did not start")
                bench = [program, "bench", "--json", "--network", f"{directory}/net", "--mix", kind]
                single, peak = (
                    json.loads(subprocess.run(bench + options, check=True, capture_output=True).stdout)
                    for options in (
                        ["--rate", "50", "--duration", "2", "--accounts", "8"],
                        ["--rate", str(OFFERED[kind]), "--duration", "3"],
                    )
                )
            finally:
                devnet.send_signal(signal.SIGINT)
    if peak["failed"] or peak["committed"] != peak["submitted"]:
        sys.exit(f"not every transaction succeeded: {peak}")
    validators = [process for process in peak["processes"] if process["name"].startswith("validator")]
    return {
        "per second": peak["committed_per_s"],
        "single, ms": single["p50_ms"],
        "CPU, µs each": statistics.mean(process["cpu_us_per_committed"] for process in validators),
        "memory, MiB": max(process["rss_mib_max"] for process in validators),
    }


def main() -> None:
    """Prints the median and the range of each figure."""
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    workloads = {"native": (sys.argv[1], "transfer"), "ERC-20": (sys.argv[1], "erc20")}
    if len(sys.argv) == 3:
        workloads["earlier native"] = (sys.argv[2], "transfer")
    rounds = [{name: measure(*workload) for name, workload in workloads.items()} for _ in range(ROUNDS)]
    for name in workloads:
        for figure in rounds[0][name]:
            values = [one[name][figure] for one in rounds]
            print(f"{name:15}{figure:13}{statistics.median(values):9.1f}  ({min(values):.1f} to {max(values):.1f})")


if __name__ == "__main__":
    main()
