#!/usr/bin/env python3
"""Measures the peak throughput and single-transaction latency of Quorate, CometBFT and etcd in turn on this machine.

Quorate and the system `equal`, which is CometBFT with a bank application, do equal work. The other systems do less, and
are upper bounds. A short trial of each candidate setting first finds the best ones for each system and measurement. The
systems then take turns, each time with a new cluster. The method is described in docs/reference/comparison.md.
"""

import argparse
import json
import math
import os
import sys
import tempfile
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import chart
import cometbft_cluster
import etcd_cluster
import method
import quorate_devnet
from cometbft_apps import Application, Bank, Noop
from method import Figures
from processes import Failed, Sandbox, machine, output_of, program, run_script, until

Settings = dict[str, Any]
#: A measurement takes the settings and a length, which is in seconds for the peak and in transactions for the latency.
Measure = Callable[[Settings, int], Figures]
#: The alternatives to each setting, which are tried in this order.
Candidates = Mapping[str, Sequence[object]]

IN_FLIGHT: Candidates = {"in_flight": [1000, 16000]}
FIRST_IN_FLIGHT = {"in_flight": 4000}
IN_FLIGHT_MAX = 64000
SLEEP, FLUSH = "consensus.peer_gossip_sleep_duration", "p2p.flush_throttle_timeout"
COMETBFT_BOTH: Candidates = {"p2p.libp2p.enabled": [True], "db_backend": ["pebbledb"]}
COMETBFT_PEAK: Candidates = {"in_flight": [1000, 16000, IN_FLIGHT_MAX], SLEEP: ["2ms"], FLUSH: ["1ms"], **COMETBFT_BOTH}
COMETBFT_LATENCY: Candidates = {SLEEP: ["100us", "300us", "2ms"], FLUSH: ["100us"], **COMETBFT_BOTH}
#: A large block shares more of the tree's inner nodes between its transfers, and lets signatures be verified in batches.
EQUAL_PEAK_SETTINGS = {"in_flight": 16000, "mempool.broadcast": False}
EQUAL_PEAK: Candidates = {"in_flight": [IN_FLIGHT_MAX], "mempool.broadcast": [True]}
#: Such blocks take seconds each, so a shorter trial would count too few of them.
EQUAL_TRIAL_SECONDS = 20
TRIAL_SECONDS, TRIAL_SINGLES = 4, 40
#: The upper bounds keep little or no state, so their runs last at most this long.
BOUND_SECONDS = 10
#: Each system, with the option that names its program.
PROGRAMS = {"quorate": "quorate", "equal": "cometbft", "noop": "cometbft", "noop-no-gossip": "cometbft", "etcd": "etcd"}


@dataclass
class Measurement:
    """One of the two measurements of a system, with its settings and results."""

    measure: Measure
    settings: Settings = field(default_factory=dict)
    candidates: Candidates = field(default_factory=dict)
    #: A cheaper measurement that takes the place of `measure` in the trials.
    trial: Measure | None = None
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
                outcome = figures = (self.trial or self.measure)({**self.settings, **change}, length)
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
    #: This is None if each run at the peak also measures the latency.
    latency: Measurement | None

    def tune(self) -> None:
        """Finds the best settings for each measurement."""
        progress(f"tuning {self.name}")
        self.peak.tune(TRIAL_SECONDS, lambda figures: figures["peak_per_s"])
        if self.latency:
            self.latency.tune(TRIAL_SINGLES, lambda figures: -figures["p50_ms"])

    def run(self, seconds: int, count: int) -> None:
        """Takes each measurement once."""
        for measurement, length in [(self.peak, seconds), (self.latency, count)]:
            if measurement:
                measurement.runs.append(measurement.measure(measurement.settings, length))
                progress(f"run {len(measurement.runs)}, {self.name}", measurement.runs[-1])

    def results(self) -> dict[str, object]:
        """Returns the medians, and the settings, trials and runs behind them."""
        details = {
            name: {"settings": one.settings, "trials": one.trials, "runs": one.runs}
            for name, one in [("peak", self.peak), ("latency", self.latency)]
            if one
        }
        medians = method.medians(self.peak.runs + (self.latency.runs if self.latency else []))
        return {"name": self.name, "summary": self.summary, "version": self.version, "medians": medians, **details}


def progress(label: str, outcome: object = "") -> None:
    """Prints one line of progress to standard error."""
    if isinstance(outcome, dict):
        outcome = ", ".join(f"{name} {method.number(value)}" for name, value in outcome.items())
    print(f"{label}: {outcome}", file=sys.stderr, flush=True)


def quorate(options: argparse.Namespace) -> System:
    """Returns Quorate with a node's default memory budget and indexes, which exclude the history that a devnet turns on."""
    # The load bounds the backlog itself, and would pause for a second after each rejection.
    node_settings = {"history": False, "mempool_wait_ms": 0, **quorate_devnet.DEFAULT_BUDGET}

    def start(sandbox: Sandbox) -> quorate_devnet.MeasuredDevnet:
        return quorate_devnet.MeasuredDevnet(sandbox, options.quorate, options.quorate, options.port, 4, node_settings)

    def trial(settings: Settings, seconds: int) -> Figures:
        with Sandbox() as sandbox:
            return quorate_devnet.peak(start(sandbox), options.ceiling, seconds, settings["in_flight"])

    def peak_and_latency(settings: Settings, seconds: int) -> Figures:
        # Creating the accounts takes long, so both measurements use one chain.
        with Sandbox() as sandbox:
            devnet = start(sandbox)
            peak = quorate_devnet.peak(devnet, options.ceiling, seconds, settings["in_flight"], accounts=options.accounts)
            until("Quorate has committed the remaining transfers", lambda: is_idle(devnet))
            return {**peak, **quorate_devnet.latency(devnet, options.count)}

    version = output_of(options.quorate, "--version")
    summary = f"BFT, transfers, {options.accounts:,} accounts"
    return System("Quorate", summary, version, Measurement(peak_and_latency, FIRST_IN_FLIGHT, IN_FLIGHT, trial), None)


def is_idle(devnet: quorate_devnet.MeasuredDevnet) -> bool:
    """Checks whether a devnet commits nothing for a second."""
    before = devnet.committed()
    time.sleep(1)
    return devnet.committed() == before


def cometbft_peak(options: argparse.Namespace, app: Application, longest: float = math.inf) -> Measure:
    """Returns the measurement of CometBFT's peak with an application, in runs of at most `longest` seconds."""

    def measure(settings: Settings, seconds: int) -> Figures:
        config = {key: value for key, value in settings.items() if key != "in_flight"}
        with Sandbox() as sandbox:
            cluster = cometbft_cluster.Cluster(sandbox, options.cometbft, options.port, app, config)
            return cometbft_cluster.peak(cluster, min(seconds, longest), settings["in_flight"])

    return measure


def cometbft_latency(options: argparse.Namespace, app: Application) -> Measure:
    """Returns the measurement of CometBFT's latency with an application."""

    def measure(settings: Settings, count: int) -> Figures:
        with Sandbox() as sandbox:
            return cometbft_cluster.latency(cometbft_cluster.Cluster(sandbox, options.cometbft, options.port, app, settings), count)

    return measure


def equal(options: argparse.Namespace, directory: Path) -> System:
    """Returns CometBFT with the bank application, whose workloads it creates in the directory."""
    if "workload" not in output_of(options.cometbft, "--help"):
        raise Failed(f"{options.cometbft} lacks the bank application. Build tests/speed/cometbft, or leave `equal` out of --systems")
    progress("creating CometBFT's accounts and transfers", options.accounts)
    connections = cometbft_cluster.VALIDATORS
    singles = connections * (method.WARM_UP_SINGLES + max(options.count, TRIAL_SINGLES))
    seconds = options.seconds if options.no_tuning else max(options.seconds, EQUAL_TRIAL_SECONDS)
    # A run starts and ends at a block, and one block can hold all transfers in flight.
    load = options.ceiling * math.ceil(Bank.ramp_seconds + method.WARM_UP_SECONDS + seconds) + 4 * IN_FLIGHT_MAX
    bank = Bank(options.cometbft, directory / "bank", options.accounts, connections, max(load, singles))
    small = Bank(options.cometbft, directory / "small", method.KEYS, connections, singles)
    peak = cometbft_peak(options, bank)
    peak_settings = {**cometbft_cluster.PEAK_SETTINGS, **EQUAL_PEAK_SETTINGS}
    return System(
        "CometBFT, equal work",
        f"BFT, transfers, {options.accounts:,} accounts",
        output_of(options.cometbft, "version"),
        # The best block size depends on the size of the tree, so only the trials of the latency use a small one.
        Measurement(peak, peak_settings, EQUAL_PEAK, lambda settings, _: peak(settings, EQUAL_TRIAL_SECONDS)),
        Measurement(cometbft_latency(options, bank), cometbft_cluster.LATENCY_SETTINGS, COMETBFT_LATENCY, cometbft_latency(options, small)),
    )


def noop(options: argparse.Namespace, gossip: bool) -> System:
    """Returns CometBFT without an application, with or without the gossip of transactions between mempools."""
    common = {"mempool.broadcast": gossip}
    peak_settings = {**common, **cometbft_cluster.PEAK_SETTINGS, **FIRST_IN_FLIGHT}
    if gossip:
        # `noop` has no nonces, so late gossip commits a transaction again unless the cache holds the whole run.
        peak_settings["mempool.cache_size"] = 1_000_000
    return System(
        "CometBFT, noop" if gossip else "CometBFT, noop, no mempool gossip",
        "upper bound: no signatures, no state",
        output_of(options.cometbft, "version"),
        Measurement(cometbft_peak(options, Noop(), BOUND_SECONDS), peak_settings, COMETBFT_PEAK),
        Measurement(cometbft_latency(options, Noop()), {**common, **cometbft_cluster.LATENCY_SETTINGS}, COMETBFT_LATENCY),
    )


def etcd(options: argparse.Namespace) -> System:
    """Returns etcd."""

    def peak(settings: Settings, seconds: int) -> Figures:
        with Sandbox() as sandbox:
            cluster = etcd_cluster.Cluster(sandbox, options.etcd, options.port)
            return etcd_cluster.peak(cluster, min(seconds, BOUND_SECONDS), settings["in_flight"])

    def latency(_: Settings, count: int) -> Figures:
        with Sandbox() as sandbox:
            return etcd_cluster.latency(etcd_cluster.Cluster(sandbox, options.etcd, options.port), count)

    version = output_of(options.etcd, "--version").splitlines()[0]
    summary = "upper bound: crash faults, no signatures"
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


def arguments(words: list[str] | None = None) -> argparse.Namespace:
    """Parses the command line."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name in ("quorate", "cometbft", "etcd"):
        parser.add_argument(f"--{name}", type=program, metavar="PATH", help=f"the {name} program. Without it, the system is left out")
    parser.add_argument("--systems", nargs="+", choices=list(PROGRAMS), help="the systems to measure (default: all that have a program)")
    parser.add_argument("--accounts", type=int, default=1_000_000, help="accounts of the systems with equal work (default: %(default)s)")
    parser.add_argument("--runs", type=int, default=5, help="runs of each measurement (default: %(default)s)")
    parser.add_argument("--seconds", type=int, default=60, help="length of a run at the peak with equal work (default: %(default)s)")
    parser.add_argument("--count", type=int, default=200, help="single transactions in a run (default: %(default)s)")
    parser.add_argument("--no-tuning", action="store_true", help="skip the trials, and use the initial settings")
    parser.add_argument("--ceiling", type=int, default=30000, help="transfers signed per second of a run (default: %(default)s)")
    parser.add_argument("--port", type=int, default=27800, help="the first of eight loopback ports (default: %(default)s)")
    parser.add_argument("--json", type=Path, default=Path("comparison.json"), help="the results file (default: %(default)s)")
    parser.add_argument("--svg", type=Path, default=Path("comparison.svg"), help="the chart file (default: %(default)s)")
    options = parser.parse_args(words)
    available = [name for name, option in PROGRAMS.items() if getattr(options, option)]
    for name in options.systems or []:
        if name not in available:
            parser.error(f"the system {name} needs --{PROGRAMS[name]}")
    options.systems = [name for name in available if name in (options.systems or available)]
    if not options.systems:
        parser.error("name at least one program with --quorate, --cometbft or --etcd")
    if min(options.runs, options.seconds, options.count, options.ceiling) < 1:
        parser.error("--runs, --seconds, --count and --ceiling must be at least 1")
    if options.accounts < 1000 or options.accounts % cometbft_cluster.VALIDATORS:
        parser.error(f"--accounts must be at least 1000, and a multiple of the {cometbft_cluster.VALIDATORS} connections")
    for path in (options.json, options.svg):
        if not path.parent.is_dir():
            parser.error(f"cannot write {path}, because its directory does not exist")
    return options


def main() -> None:
    """Tunes and measures the systems. It writes the results after each round, so that a later failure does not lose them."""
    options, load_average = arguments(), os.getloadavg()[0]
    with tempfile.TemporaryDirectory(prefix="quorate-speed-") as workloads:
        factories: dict[str, Callable[[], System]] = {
            "quorate": lambda: quorate(options),
            "equal": lambda: equal(options, Path(workloads)),
            "noop": lambda: noop(options, True),
            "noop-no-gossip": lambda: noop(options, False),
            "etcd": lambda: etcd(options),
        }
        systems = [factories[name]() for name in options.systems]
        for system in [] if options.no_tuning else systems:
            system.tune()
        for run in range(options.runs):
            for system in systems[:: -1 if run % 2 else 1]:
                system.run(options.seconds, options.count)
            results = {"machine": machine(), "load_before": load_average, "runs": run + 1, "systems": [one.results() for one in systems]}
            options.json.write_text(json.dumps(results, indent=1) + "\n")
            options.svg.write_text(chart.draw(results))
    print(report(results))


if __name__ == "__main__":
    run_script(main)
