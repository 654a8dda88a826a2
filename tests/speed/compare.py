#!/usr/bin/env python3
"""Measures the peak throughput and single-transaction latency of Quorate, CometBFT and etcd in turn on this machine.

A short trial of each candidate setting first finds the best ones for each system and measurement. The systems then take
turns, each time with a new cluster. The method is described in docs/reference/comparison.md.
"""

from __future__ import annotations

import argparse
import json
import os
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import chart
import cometbft_cluster
import etcd_cluster
import method
import quorate_devnet
from method import Figures
from processes import Failed, Sandbox, machine, output_of, program, run_script

Settings = dict[str, Any]
#: A measurement takes the settings and a length, which is in seconds for the peak and in transactions for the latency.
Measure = Callable[[Settings, int], Figures]
#: The alternatives to each setting, which are tried in this order.
Candidates = Mapping[str, Sequence[object]]

IN_FLIGHT: Candidates = {"in_flight": [1000, 16000]}
FIRST_IN_FLIGHT = {"in_flight": 4000}
SLEEP, FLUSH = "consensus.peer_gossip_sleep_duration", "p2p.flush_throttle_timeout"
COMETBFT_BOTH: Candidates = {"p2p.libp2p.enabled": [True], "db_backend": ["pebbledb"]}
COMETBFT_PEAK: Candidates = {"in_flight": [1000, 16000, 64000], SLEEP: ["2ms"], FLUSH: ["1ms"], **COMETBFT_BOTH}
COMETBFT_LATENCY: Candidates = {SLEEP: ["100us", "300us", "2ms"], FLUSH: ["100us"], **COMETBFT_BOTH}
TRIAL_SECONDS, TRIAL_SINGLES = 4, 40


@dataclass
class Measurement:
    """One of the two measurements of a system, with its settings and results."""

    measure: Measure
    settings: Settings = field(default_factory=dict)
    candidates: Candidates = field(default_factory=dict)
    trials: list[dict[str, object]] = field(default_factory=list)
    runs: list[Figures] = field(default_factory=list)

    def tune(self, length: int, score: Callable[[Figures], float]) -> None:
        """Changes one setting at a time, and keeps each change that raises the score. A failing candidate is skipped."""
        changes = [{key: value} for key, values in self.candidates.items() for value in values]
        if not changes:
            return
        best = None
        for change in [{}, *changes]:
            outcome: object
            try:
                outcome = figures = self.measure({**self.settings, **change}, length)
                if best is None or score(figures) > best:
                    best, self.settings = score(figures), {**self.settings, **change}
            except Failed as error:
                if not change:
                    raise
                outcome = str(error)
            self.trials.append({"change": change, "outcome": outcome})
            progress(f"  {change or 'initial settings'}", outcome)


@dataclass
class System:
    """A row of the results."""

    name: str
    summary: str
    version: str
    peak: Measurement
    latency: Measurement

    def results(self) -> dict[str, object]:
        """Returns the medians, and the settings, trials and runs behind them."""
        details = {
            name: {"settings": one.settings, "trials": one.trials, "runs": one.runs}
            for name, one in [("peak", self.peak), ("latency", self.latency)]
        }
        medians = method.medians(self.peak.runs + self.latency.runs)
        return {"name": self.name, "summary": self.summary, "version": self.version, "medians": medians, **details}


def progress(label: str, outcome: object = "") -> None:
    """Prints one line of progress to standard error."""
    if isinstance(outcome, dict):
        outcome = ", ".join(f"{name} {method.number(value)}" for name, value in outcome.items())
    print(f"{label}: {outcome}", file=sys.stderr, flush=True)


def quorate(options: argparse.Namespace) -> System:
    """Returns Quorate with a node's default indexes, which exclude the history that a devnet turns on."""

    def start(sandbox: Sandbox) -> quorate_devnet.Devnet:
        return quorate_devnet.Devnet(sandbox, options.quorate, options.quorate, options.port, 4, {"history": False})

    def peak(settings: Settings, seconds: int) -> Figures:
        with Sandbox() as sandbox:
            return quorate_devnet.peak(start(sandbox), options.ceiling, seconds, settings["in_flight"])

    def latency(_: Settings, count: int) -> Figures:
        with Sandbox() as sandbox:
            return quorate_devnet.latency(start(sandbox), count)

    version = output_of(options.quorate, "--version")
    summary = "BFT, verifies and executes transfers"
    return System("Quorate", summary, version, Measurement(peak, FIRST_IN_FLIGHT, IN_FLIGHT), Measurement(latency))


def cometbft(options: argparse.Namespace, gossip: bool) -> System:
    """Returns CometBFT with or without the gossip of transactions between mempools."""

    def peak(settings: Settings, seconds: int) -> Figures:
        config = {key: value for key, value in settings.items() if key != "in_flight"}
        with Sandbox() as sandbox:
            cluster = cometbft_cluster.Cluster(sandbox, options.cometbft, options.port, config)
            return cometbft_cluster.peak(cluster, seconds, settings["in_flight"])

    def latency(settings: Settings, count: int) -> Figures:
        with Sandbox() as sandbox:
            return cometbft_cluster.latency(cometbft_cluster.Cluster(sandbox, options.cometbft, options.port, settings), count)

    common = {**cometbft_cluster.SETTINGS, "mempool.broadcast": gossip, "proxy_app": options.cometbft_app}
    return System(
        "CometBFT" if gossip else "CometBFT, no mempool gossip",
        f"BFT, {options.cometbft_app} app, no client signatures",
        output_of(options.cometbft, "version"),
        Measurement(peak, {**common, **cometbft_cluster.PEAK_SETTINGS, **FIRST_IN_FLIGHT}, COMETBFT_PEAK),
        Measurement(latency, {**common, **cometbft_cluster.LATENCY_SETTINGS}, COMETBFT_LATENCY),
    )


def etcd(options: argparse.Namespace) -> System:
    """Returns etcd."""

    def peak(settings: Settings, seconds: int) -> Figures:
        with Sandbox() as sandbox:
            return etcd_cluster.peak(etcd_cluster.Cluster(sandbox, options.etcd, options.port), seconds, settings["in_flight"])

    def latency(_: Settings, count: int) -> Figures:
        with Sandbox() as sandbox:
            return etcd_cluster.latency(etcd_cluster.Cluster(sandbox, options.etcd, options.port), count)

    version = output_of(options.etcd, "--version").splitlines()[0]
    summary = "crash faults only, no signatures"
    return System("etcd", summary, version, Measurement(peak, FIRST_IN_FLIGHT, IN_FLIGHT), Measurement(latency))


def report(results: Mapping[str, Any]) -> str:
    """Returns the table of medians, and the ratios of the first system to the others."""
    names = ["p50_ms", "p99_ms", "replica_cpu_us", "client_cpu_us", "client_cores"]
    rows = [["System", "Peak, tx/s (range)", "p50, ms", "p99, ms", "CPU per tx and replica, µs", "Client CPU per tx, µs", "Client, cores"]]
    for system in results["systems"]:
        peaks = [run["peak_per_s"] for run in system["peak"]["runs"]]
        peak = f"{system['medians']['peak_per_s']:,.0f} ({min(peaks):,.0f} to {max(peaks):,.0f})"
        rows.append([system["name"], peak, *(method.number(system["medians"][name]) for name in names)])
    lines = [method.table(rows), ""]
    own, *peers = results["systems"]
    for peer in peers:
        throughput = own["medians"]["peak_per_s"] / peer["medians"]["peak_per_s"]
        speed = peer["medians"]["p50_ms"] / own["medians"]["p50_ms"]
        lines.append(f"{own['name']} against {peer['name']}: peak {throughput:.2f}, median latency {speed:.2f} (above 1 is better)")
    return "\n".join([*lines, f"Medians of {results['runs']} on {results['machine']}."])


def arguments() -> argparse.Namespace:
    """Parses the command line."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name in ("quorate", "cometbft", "etcd"):
        parser.add_argument(f"--{name}", type=program, metavar="PATH", help=f"the {name} program. Without it, the system is left out")
    parser.add_argument("--runs", type=int, default=5, help="runs of each measurement (default: %(default)s)")
    parser.add_argument("--seconds", type=int, default=10, help="length of a run at the peak (default: %(default)s)")
    parser.add_argument("--count", type=int, default=200, help="single transactions in a run (default: %(default)s)")
    parser.add_argument("--no-tuning", action="store_true", help="skip the trials, and use the initial settings")
    parser.add_argument("--cometbft-app", default="noop", choices=["noop", "kvstore", "persistent_kvstore"], help="default: %(default)s")
    parser.add_argument("--ceiling", type=int, default=30000, help="transfers signed per second of a run (default: %(default)s)")
    parser.add_argument("--port", type=int, default=27800, help="the first of eight loopback ports (default: %(default)s)")
    parser.add_argument("--json", type=Path, default=Path("comparison.json"), help="the results file (default: %(default)s)")
    parser.add_argument("--svg", type=Path, default=Path("comparison.svg"), help="the chart file (default: %(default)s)")
    options = parser.parse_args()
    if not (options.quorate or options.cometbft or options.etcd):
        parser.error("name at least one program with --quorate, --cometbft or --etcd")
    if min(options.runs, options.seconds, options.count) < 1:
        parser.error("--runs, --seconds and --count must be at least 1")
    for path in (options.json, options.svg):
        if not path.parent.is_dir():
            parser.error(f"cannot write {path}, because its directory does not exist")
    return options


def main() -> None:
    """Tunes and measures the systems, and writes the results."""
    options, load_average = arguments(), os.getloadavg()[0]
    systems = [quorate(options)] if options.quorate else []
    systems += [cometbft(options, True), cometbft(options, False)] if options.cometbft else []
    systems += [etcd(options)] if options.etcd else []
    for system in [] if options.no_tuning else systems:
        progress(f"tuning {system.name}")
        system.peak.tune(TRIAL_SECONDS, lambda figures: figures["peak_per_s"])
        system.latency.tune(TRIAL_SINGLES, lambda figures: -figures["p50_ms"])
    for run in range(options.runs):
        for system in systems[:: -1 if run % 2 else 1]:
            for measurement, length in [(system.peak, options.seconds), (system.latency, options.count)]:
                measurement.runs.append(measurement.measure(measurement.settings, length))
                progress(f"run {run + 1}, {system.name}", measurement.runs[-1])
    results = {"machine": machine(), "load_before": load_average, "runs": options.runs, "systems": [one.results() for one in systems]}
    print(report(results))
    options.json.write_text(json.dumps(results, indent=1) + "\n")
    options.svg.write_text(chart.draw(results))


if __name__ == "__main__":
    run_script(main)
