"""Checks that only a change of compiled code makes a WebAssembly module stale."""

import tempfile
import unittest
from pathlib import Path

from rust_tokens import compiled_sources, split_off_tests


def tokens(source: str) -> list[str]:
    return split_off_tests(source)[0]


class Changes(unittest.TestCase):
    def test_comments_layout_and_tests_do_not_count(self) -> None:
        for source in [
            "/// A quote: \"\nfn f() { /* it's */ g(1) } // }",
            "fn f()\n{\n    g(1)\n}",
            "#[cfg(test)] use a::b; fn f() { g(1) }",
            "#[cfg(test)] #[expect(a, b)] mod tests { fn t() { ('}', \"}\") } } fn f() { g(1) }",
        ]:
            self.assertEqual(tokens(source), tokens("fn f() { g(1) }"), source)

    def test_code_counts_wherever_it_is(self) -> None:
        for source in [
            'f("https://X")',
            'f("\\" // X")',
            'f(r#"" // X"#)',
            "f('\"', \"//\", X)",
            "f('\\'', '\"', \"//\", X)",
            "fn f<'a>(a: &'a X) {} // it's",
            "/* // */ X",
            "/* /* */ // */ X",
            "#[cfg(test)] fn t() { /* /* */ */ } fn f() { X }",
            "struct S { #[cfg(test)] a: u8, b: X }",
            "struct S { #[cfg(test)] a: u8 } struct X;",
            "#[cfg(not(test))] struct X;",
        ]:
            self.assertNotEqual(tokens(source), tokens(source.replace("X", "Y")), source)
        self.assertNotEqual(tokens("a && b"), tokens("a & &b"))

    def test_the_files_of_test_modules_do_not_count(self) -> None:
        files = {
            "lib.rs": "#[cfg(test)] mod a; #[cfg(not(test))] mod a; #[cfg(test)] pub(crate) mod fixtures;",
            "a.rs": "#[cfg(test)] mod tests;",
            "a/table.bin": "",
            "a/tests.rs": "",
            "a/tests/more.rs": "",
            "fixtures/mod.rs": "",
        }
        with tempfile.TemporaryDirectory() as crate:
            for name, text in files.items():
                (path := Path(crate, "src", name)).parent.mkdir(parents=True, exist_ok=True)
                path.write_text(text)
            names = {path.name for path, _ in compiled_sources(Path(crate))}
        self.assertEqual(names, {"lib.rs", "a.rs", "table.bin"})
