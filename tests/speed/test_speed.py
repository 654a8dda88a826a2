"""Tests of the logic of compare.py and targets.py. They need none of the programs that those scripts measure."""

import base64
import io
import json
import os
import socket
import sys
import tempfile
import unittest
from contextlib import redirect_stderr
from pathlib import Path
from unittest.mock import Mock, patch
from xml.etree import ElementTree

import chart
import cometbft_apps
import cometbft_cluster
import compare
import cpu_scenarios
import etcd_cluster
import growth
import method
import quorate_devnet
import targets
from method import Figures
from processes import MIB, Failed, cause


class Blocks:
    """A system with a simulated clock, which commits 9,000 transactions every three seconds."""

    def __init__(self) -> None:
        self.now, self.is_finished = 0.0, False

    def run(self, seconds: float) -> None:
        self.now += seconds

    def committed(self) -> int:
        return 9000 * int(self.now / 3)

    def finish(self) -> None:
        self.is_finished = True


class Method(unittest.TestCase):
    def test_the_peak_does_not_depend_on_where_the_interval_cuts_a_block(self) -> None:
        load = Blocks()
        with patch("time.monotonic", lambda: load.now):
            self.assertAlmostEqual(method.peak(load, 4, [os.getpid()])["peak_per_s"], 3000, delta=10)
        self.assertTrue(load.is_finished)

    def test_a_system_that_commits_nothing_fails(self) -> None:
        load = Blocks()
        with patch("time.monotonic", lambda: load.now), patch.object(load, "committed", lambda: 0), self.assertRaises(Failed):
            method.next_commit(load)

    def test_percentiles_use_the_nearest_rank(self) -> None:
        values = list(range(200, 0, -1))
        self.assertEqual([method.percentile(values, percent) for percent in (50, 99, 100)], [100, 198, 200])


class Peers(unittest.TestCase):
    def test_cometbft_settings_change_only_their_section_and_must_exist(self) -> None:
        config = 'laddr = "top"\n[rpc]\n# laddr = "comment"\nladdr = "a"\n[p2p]\nladdr = "b"\npex = true\n'
        changed = cometbft_cluster.with_settings(config, {"rpc.laddr": "c", "p2p.pex": False})
        self.assertEqual(changed, config.replace('"a"', '"c"').replace("true", "false"))
        with self.assertRaisesRegex(Failed, "rpc.pex"):
            cometbft_cluster.with_settings(config, {"rpc.pex": False})

    def test_cometbft_gets_distinct_transactions_of_the_size_of_a_transfer(self) -> None:
        calls = [cometbft_cluster.request(b"broadcast_tx_async", one) for one in next(cometbft_apps.Noop().batches(0, 50))]
        transactions = {base64.b64decode(json.loads(call)["params"]["tx"]) for call in calls}
        self.assertEqual([len(one) for one in transactions], [method.TRANSACTION_BYTES] * 50)

    def test_a_bank_validator_must_apply_all_transfers_and_verify_each_once(self) -> None:
        def require_ten(applied: int, failed: int, verified: int) -> None:
            totals = json.dumps({"applied": applied, "failed": failed, "verified": verified})
            with patch("cometbft_apps.output_of"):
                bank = cometbft_apps.Bank(Path(), Path(), 4, 4, 10)
            bank.require_executed(Mock(json=lambda _: {"result": {"response": {"data": totals}}}), 10)

        require_ten(10, 0, 10)
        for totals in [(9, 1, 10), (10, 0, 9), (10, 0, 11)]:
            with self.assertRaisesRegex(Failed, "10 transfers were sent"):
                require_ten(*totals)

    def test_a_rejected_put_is_not_counted_however_the_frames_are_split(self) -> None:
        trailers = etcd_cluster.END_STREAM | etcd_cluster.END_HEADERS
        frames = [(etcd_cluster.DATA, 0, 1), (etcd_cluster.HEADERS, trailers, 1), (etcd_cluster.HEADERS, trailers, 3)]
        client, server = socket.socketpair()
        with client, server:
            connection = etcd_cluster.Connection(client)
            connection.send(2)
            for byte in b"".join(etcd_cluster.frame(*header, b"payload") for header in frames):
                server.send(bytes([byte]))
                connection.receive()
        self.assertEqual((connection.succeeded, connection.pending), (1, 0))


class Comparison(unittest.TestCase):
    def test_tuning_keeps_improvements_and_skips_failures(self) -> None:
        def measure(settings: compare.Settings, _: int) -> Figures:
            if settings["b"] == 9:
                raise Failed("unsupported")
            return {"score": settings["a"] + settings["b"]}

        measurement = compare.Measurement(measure, {"a": 1, "b": 1}, {"a": [3, 2], "b": [9, 0, 2]})
        with redirect_stderr(io.StringIO()):
            measurement.tune(1, lambda figures: figures["score"])
        self.assertEqual(measurement.settings, {"a": 3, "b": 2})
        self.assertIn({"change": {"b": 9}, "outcome": "unsupported"}, measurement.trials)

    def test_trials_use_the_cheaper_measurement_and_one_run_can_give_both_figures(self) -> None:
        def trial(settings: compare.Settings, _: int) -> Figures:
            return {"peak_per_s": settings["a"]}

        peak = compare.Measurement(lambda settings, _: {"peak_per_s": 10 * settings["a"], "p50_ms": 3}, {"a": 1}, {"a": [2]}, trial)
        system = compare.System("A", "", "", peak, None)
        with redirect_stderr(io.StringIO()):
            system.tune()
            system.run(1, 1)
        self.assertEqual([one["outcome"] for one in peak.trials], [{"peak_per_s": 1}, {"peak_per_s": 2}])
        self.assertEqual(system.results()["medians"], {"peak_per_s": 20, "p50_ms": 3})

    def test_systems_are_selected_by_their_programs_or_by_name(self) -> None:
        programs = ["--quorate", sys.executable, "--cometbft", sys.executable]
        self.assertEqual(compare.arguments(programs).systems, ["quorate", "equal", "noop", "noop-no-gossip"])
        self.assertEqual(compare.arguments([*programs, "--systems", "equal", "quorate"]).systems, ["quorate", "equal"])
        for expected, words in {"needs --etcd": ["--systems", "etcd"], "a multiple of": ["--accounts", "1001"]}.items():
            with redirect_stderr(io.StringIO()) as errors, self.assertRaises(SystemExit):
                compare.arguments([*programs, *words])
            self.assertIn(expected, errors.getvalue())

    def test_the_table_and_the_chart_show_the_medians_also_if_a_peer_is_better(self) -> None:
        def system(name: str, peaks: list[float], p50_ms: float) -> dict[str, object]:
            others = dict.fromkeys(["p99_ms", "replica_cpu_us", "client_cpu_us", "client_cores"], 1.0)
            peak = compare.Measurement(lambda *_: {}, runs=[{"peak_per_s": one, **others} for one in peaks])
            return compare.System(name, "", "", peak, compare.Measurement(lambda *_: {}, runs=[{"p50_ms": p50_ms}])).results()

        results = {"runs": 3, "machine": "a <machine>", "systems": [system("A", [900, 1000, 9000], 2), system("B", [4000], 6)]}
        self.assertIn("| A | 1,000 (900 to 9,000) | 2 |", compare.report(results))
        self.assertIn("A against B: peak 0.25, median latency 3.00", compare.report(results))
        bars = [bar for bar in ElementTree.fromstring(chart.draw(results)) if bar.get("class") in ("own", "peer")]
        self.assertEqual([round(float(bar.attrib["width"]) / chart.BAR_WIDTH, 2) for bar in bars], [0.25, 0.33, 1, 1])


class Targets(unittest.TestCase):
    def test_a_sawtooth_is_flat_and_a_slow_leak_is_not(self) -> None:
        self.assertEqual(growth.growth([(work, 100 + work % 20) for work in range(401)]), 1)
        self.assertGreater(growth.growth([(work, 100 + work % 20 + work / 10) for work in range(401)]) or 0, growth.FLAT_GROWTH)
        self.assertIsNone(growth.growth([(0, 5), (100, 5)]))

    def test_preallocated_zeros_do_not_count_as_journal(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            segment = Path(directory, "segment")
            segment.write_bytes(b"a\0b" + bytes(2 * MIB))
            self.assertEqual(growth.written_bytes(segment), 3)

    def test_threads_with_the_same_name_are_told_apart(self) -> None:
        shares = cpu_scenarios.shares({("api", "1"): 3, ("api", "2"): 2, ("verify-0", "3"): 4}, 10)
        self.assertEqual(shares, {"share of api": 0.5, "busiest_share": 0.4, "share of verify": 0.4, "share of api, busiest of 2": 0.3})

    def test_the_controlled_peak_is_divided_by_the_plain_one_on_version_4(self) -> None:
        def peak(*arguments: object) -> Figures:
            return {"peak_per_s": 900 if arguments[-1] == "controlled" else 1000, "replica_cpu_us": 40}

        with patch("cpu_scenarios.MeasuredDevnet") as devnet, patch("quorate_devnet.peak", peak):
            figures = cpu_scenarios.controls(Path(sys.executable), targets.arguments([sys.executable, "controls"]))
        self.assertEqual(figures["ratio"], 0.9)
        self.assertEqual([call.args[-2:] for call in devnet.call_args_list], [("--protocol-version", 4)] * 2)

    def test_a_budget_replaces_the_devnets_cache_size(self) -> None:
        config = quorate_devnet.with_settings('cache_bytes = 1\nhistory = true\nname = "a"\n', {"history": False, "memory_bytes": 2})
        self.assertEqual(config, 'history = false\nmemory_bytes = 2\nname = "a"\n')

    def test_a_rejected_argument_is_reported_with_its_cause(self) -> None:
        cases = {"not executable": ["/nonexistent", "years"], "without a unit": [sys.executable, "years", "--memory-bytes", "4GiB"]}
        for expected, words in cases.items():
            with redirect_stderr(io.StringIO()) as errors, self.assertRaises(SystemExit):
                targets.arguments(words)
            self.assertIn(expected, errors.getvalue())

    def test_a_failed_program_is_reported_by_its_last_error_or_by_whole_lines(self) -> None:
        self.assertEqual(cause("error: a validator ended\nINFO a peer\nerror: too small\nRaise it\n"), "error: too small\nRaise it")
        self.assertEqual(cause("\n".join("abcdefg")), "\n".join("cdefg"))

    def test_only_missing_runs_are_taken_and_other_options_start_again(self) -> None:
        taken: list[Path] = []

        def scenario(program: Path, _: object) -> Figures:
            taken.append(program)
            return {"run": len(taken)}

        with tempfile.TemporaryDirectory() as directory, redirect_stderr(io.StringIO()):
            words = [sys.executable, "years", "--old", "/bin/sh", "--results", f"{directory}/results.jsonl", "--runs"]
            targets.measure(scenario, targets.arguments([*words, "1"]))
            runs = targets.measure(scenario, targets.arguments([*words, "2"]))
            self.assertEqual(runs, {"new": [{"run": 1}, {"run": 4}], "old": [{"run": 2}, {"run": 3}]})
            targets.measure(scenario, targets.arguments([*words, "1", "--history"]))
            self.assertEqual(len(taken), 6)
