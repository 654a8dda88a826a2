"""Tests of the checks in andrew.py. They need neither libnfs nor a server."""

import unittest
from unittest.mock import patch

import andrew
from andrew_phases import require_same, source_tree
from nfs_trace import DURABLE, Event, parse_syncs
from processes import Failed


class Durability(unittest.TestCase):
    def test_a_change_needs_syncs_in_different_processes_between_its_request_and_its_reply(self) -> None:
        calls, two = [Event("WRITE", 0, 1), Event("COMMIT", 10, 20)], [Event("a", 11, 12), Event("b", 11, 12)]
        andrew.require_syncs("server", DURABLE, 3, calls, [*two, Event("c", 13, 14)])
        for third in (Event("a", 13, 14), Event("c", 9, 14), Event("c", 19, 21)):
            with self.assertRaisesRegex(Failed, "COMMIT"):
                andrew.require_syncs("server", DURABLE, 3, calls, [*two, third])

    def test_a_trace_without_a_commit_fails(self) -> None:
        with self.assertRaisesRegex(Failed, "no COMMIT"):
            andrew.require_syncs("server", DURABLE, 1, [], [])

    def test_only_successful_syncs_count(self) -> None:
        trace = "1.5 fdatasync(7)  = 0 <0.25>\n2.0 fsync(7) = -1 EIO (Input/output error) <0.5>\n3.0 fsync(7 <detached ...>\n"
        self.assertEqual(parse_syncs("a", trace), [Event("a", 1.5, 1.75)])


class Benchmark(unittest.TestCase):
    def test_missing_unexpected_and_changed_files_fail(self) -> None:
        require_same({"a": b"1"}, {"a": b"1"})
        for found in ({}, {"a": b"2"}, {"a": b"1", "b": b""}):
            with self.assertRaises(Failed):
                require_same(found, {"a": b"1"})

    def test_the_source_tree_keeps_its_size_so_that_figures_stay_comparable(self) -> None:
        self.assertEqual((len(source_tree()), sum(map(len, source_tree().values()))), (70, 178_430))

    def test_a_missing_tool_is_named_with_its_package(self) -> None:
        with patch("shutil.which", lambda tool: tool != "ganesha.nfsd"), self.assertRaisesRegex(Failed, "package nfs-ganesha"):
            andrew.require_tools()
