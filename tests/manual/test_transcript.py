"""Checks that no example is overlooked, and that wrong output does not match."""

import unittest

from transcript import Example, parse


class Transcripts(unittest.TestCase):
    def test_only_console_blocks_are_read_even_inside_a_list(self) -> None:
        page = "```sh\n$ no\n```\n1. Step\n   ```console\n   $ a \\\n     b\n   out \\\n   $ c\n   ```\n"
        self.assertEqual(parse(page), [Example(6, "a \\\n  b", ["out \\"]), Example(9, "c")])

    def test_a_block_must_begin_with_a_command(self) -> None:
        with self.assertRaises(ValueError):
            parse("```console\noutput\n```\n")

    def test_output_must_match_as_a_whole(self) -> None:
        for expected, output, is_match in [
            ([], "", True),
            ([], "warning\n", False),
            (["a.c"], "abc\n", False),
            (["a…c"], "abbc\n", True),
            (["a…c"], "a\nc\n", False),
            (["…", "c"], "c\n", True),
            (["…", "c"], "a\nb\nc\n", True),
            (["…", "c"], "c\nd\n", False),
        ]:
            with self.subTest(expected=expected, output=output):
                self.assertEqual(Example(1, "command", expected).matches(output), is_match)
