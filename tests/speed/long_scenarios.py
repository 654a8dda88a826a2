"""The scenarios of targets.py that show how a validator behaves over millions of transactions."""

import argparse
import base64
import json
import os
from collections.abc import Mapping, Sequence
from pathlib import Path

import method
from cpu_scenarios import start
from growth import Sampler, final_sizes
from load_scenarios import offer, offered_rate
from method import Figures
from processes import MIB, PASSWORD, Failed, Http, Sandbox, output_of
from quorate_devnet import Bench, MeasuredDevnet

#: The p99 latency below which a rate counts as sustained.
SUSTAINED_P99_MS = 500
LARGE_VALUE_BYTES = 16384
#: The number and size of the files that `files` rewrites in turn.
FILES, FILE_BYTES = 8, 4 * MIB


def commit_all(devnet: MeasuredDevnet, count: int, in_flight: int, *options: object) -> Bench:
    """Starts a closed loop that commits about `count` transactions as fast as it can."""
    seconds = -(-count // 1_000_000)
    return Bench(devnet, count // seconds, seconds, "--in-flight", in_flight, "--clients", 4, *options)


def save_samples(options: argparse.Namespace, program: Path, **series: Sequence[Mapping[str, float]]) -> None:
    """Appends time series to a file beside the results, so that a failed target can be explained."""
    with options.results.with_suffix(".samples.jsonl").open("a") as file:
        print(json.dumps({"scenario": options.scenario, "program": str(program), **series}), file=file)


def sustained(program: Path, options: argparse.Namespace) -> Figures:
    """Offers a fraction of the capacity at a fixed rate."""
    peak, rate = offered_rate(program, options)
    with Sandbox() as sandbox:
        devnet = start(sandbox, program, options)
        bench = offer(devnet, options, rate)
        sampler = Sampler(devnet, devnet.committed)
        sampler.sample_while(bench.is_running)
        # An overloaded network leaves transactions unsent or rejected, which is a result and not a failure.
        result = bench.result(("failed",))
        save_samples(options, program, samples=sampler.samples, latencies=result["seconds"])
        missing = result["unsent"] + result["rejected"] + result["lost"]
        return {
            "is_sustained": not missing and result["p99_ms"] < SUSTAINED_P99_MS,
            "capacity_per_s": peak,
            "committed_over_capacity": result["committed_per_s"] / peak,
            **{name: result[name] for name in ("committed", "p50_ms", "p99_ms", "max_ms", "pause_ms", "generator_cpu_us")},
            "not_committed": missing,
            "seconds_with_slow_p99": sum(second["p99_ms"] >= SUSTAINED_P99_MS for second in result["seconds"]),
            **sampler.figures(),
            **final_sizes(devnet, result["transaction_bytes"]),
        }


def storage(program: Path, options: argparse.Namespace) -> Figures:
    """Measures the store and the journal after transfers, and after as many bytes of large random values."""
    large = options.transfers * method.TRANSACTION_BYTES // LARGE_VALUE_BYTES
    workloads: dict[str, tuple[int, int, list[object]]] = {
        "transfers": (options.transfers, options.in_flight, ["--accounts", options.accounts]),
        "large values": (max(large, 1), 256, ["--accounts", 200, "--mix", "data", "--payload", LARGE_VALUE_BYTES]),
    }
    figures: Figures = {}
    for workload, (count, in_flight, more) in workloads.items():
        with Sandbox() as sandbox:
            devnet = start(sandbox, program, options)
            result = commit_all(devnet, count, in_flight, *more).result()
            figures |= {f"{name}, {workload}": value for name, value in final_sizes(devnet, result["transaction_bytes"]).items()}
    return figures


def years(program: Path, options: argparse.Namespace) -> Figures:
    """Samples memory and disk use of pruning validators over many transfers."""
    with Sandbox() as sandbox:
        devnet = start(sandbox, program, options)
        bench = commit_all(devnet, options.transfers, options.in_flight, "--accounts", options.accounts)
        sampler = Sampler(devnet, devnet.committed)
        sampler.sample_while(bench.is_running)
        save_samples(options, program, samples=sampler.samples)
        result = bench.result()
        figures = {"committed": result["committed"], "committed_per_s": result["committed"] / result["elapsed_s"], **sampler.figures()}
        return {**figures, **final_sizes(devnet, result["transaction_bytes"])}


def files(program: Path, options: argparse.Namespace) -> Figures:
    """Samples memory and disk use of pruning validators while a few files in a shared folder are rewritten over WebDAV."""
    with Sandbox() as sandbox:
        devnet = start(sandbox, program, options)
        common = ["--json", "--key", devnet.key, "--genesis", devnet.directory / "genesis.json", "--rpc", devnet.urls[0]]
        # The folder's format belongs to the release, so each program runs its own relay.
        public = ["--public"] if "--public" in output_of(program, "files", "init", "--help") else []
        folder = json.loads(output_of(program, "files", "init", *public, *common))["folder"]
        port = options.port + 2 * options.validators
        listen = ["--listen", f"127.0.0.1:{port}", "--password-file", sandbox.password_file()]
        relay = sandbox.spawn("relay", [program, "files", "serve", "--folder", folder, *listen, *common])
        sandbox.wait_for_text(relay, "relay.out", "\n")
        login = "Basic " + base64.b64encode(f"any:{PASSWORD}".encode()).decode()
        server, written = Http(port, {"Authorization": login}), 0
        sampler = Sampler(devnet, lambda: written)
        while written < options.gib * 2**30:
            status, body = server.send("PUT", f"/file-{written // FILE_BYTES % FILES}", os.urandom(FILE_BYTES))
            if status >= 300:
                raise Failed(f"the relay has rejected a file with status {status}: {body[:200]!r}")
            written += FILE_BYTES
            sampler.sample()
        save_samples(options, program, samples=sampler.samples)
        return {"written_mib": written / MIB, "live_files_mib": FILES * FILE_BYTES / MIB, **sampler.figures()}
