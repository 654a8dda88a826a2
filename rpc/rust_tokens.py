"""Reduces a crate's sources to the tokens that the compiler turns into code, without comments, layout and tests."""

import itertools
import re
from collections.abc import Iterator
from pathlib import Path

TOKEN = re.compile(
    r"""(?P<comment> //[^\n]* | /\*(?:(?!/\*).)*?\*/ )
      | /\*.*                                   # Comments that nest. Their end is unknown, so the rest counts.
      | [bc]?r(?P<hashes>\#*)".*?"(?P=hashes)   # A raw string.
      | "(?: \\. | [^\\"] )*"                   # A string.
      | '(?: \\.[^']* | [^\\'] )'               # A character, as opposed to a lifetime.
      | \w+ | && | \|\| | \S""",
    re.DOTALL | re.VERBOSE,
)
ONLY_FOR_TESTS = ["#", "[", "cfg", "(", "test", ")", "]"]


def end_of_item(tokens: list[str], start: int) -> int:
    """Returns the index after the item that begins at `start`. If in doubt, it returns an earlier one."""
    depth = 0
    for index in range(start, len(tokens)):
        token = tokens[index]
        depth += (token in ("(", "[", "{")) - (token in (")", "]", "}"))
        if depth < 0:
            return index
        if depth == 0 and token in (";", ",", "}"):
            return index + 1
    return len(tokens)


def split_off_tests(source: str) -> tuple[list[str], list[str]]:
    """Returns the tokens outside `#[cfg(test)]` items, and the names of the test modules that have their own files."""
    tokens = [match[0] for match in TOKEN.finditer(source) if not match["comment"]]
    if tokens and tokens[-1].startswith("/*"):
        # No item can be delimited after a nested comment.
        return tokens, []
    kept, test_modules, index = [], [], 0
    while index < len(tokens):
        if tokens[index : index + len(ONLY_FOR_TESTS)] != ONLY_FOR_TESTS:
            kept.append(tokens[index])
            index += 1
            continue
        index = end_of_item(tokens, index)
        if tokens[index - 3] == "mod" and tokens[index - 1] == ";":
            test_modules.append(tokens[index - 2])
    compiled_modules = {name for word, name in itertools.pairwise(kept) if word == "mod"}
    return kept, [name for name in test_modules if name not in compiled_modules]


def compiled_sources(crate: Path) -> Iterator[tuple[Path, bytes]]:
    """Yields each file of a crate that a build without tests may read. Rust files are reduced to their tokens."""
    files = [path for path in crate.glob("src/**/*") if path.is_file() and not re.match(r"\.|.*~$", path.name)]
    contents: dict[Path, bytes] = {}
    tests: set[Path] = set()
    for path in sorted([*crate.glob("build.rs"), *files]):
        if path.suffix != ".rs":
            contents[path] = path.read_bytes()
            continue
        tokens, test_modules = split_off_tests(path.read_text(encoding="utf-8"))
        contents[path] = " ".join(tokens).encode()
        directory = path.parent if path.stem in ("lib", "mod") else path.with_suffix("")
        tests.update(directory / name for name in test_modules)
    for path, content in contents.items():
        if tests.isdisjoint([path.with_suffix(""), *path.parents]):
            yield path, content
