"""Reads the commands and their expected output from the `console` blocks of a Markdown page."""

import re
from dataclasses import dataclass, field

WILDCARD = "…"


@dataclass
class Example:
    """One command, and the lines that the page shows below it."""

    #: The line of the page on which the command starts, counted from 1.
    line: int
    command: str
    expected: list[str] = field(default_factory=list)

    def matches(self, output: str) -> bool:
        """Compares the whole output. `…` matches any text within a line, and a line of only `…` matches any lines."""
        pattern = "".join(
            r"(?:.*\n)*" if line == WILDCARD else ".*".join(map(re.escape, line.split(WILDCARD))) + r"\n"
            for line in self.expected
        )
        return re.fullmatch(pattern, "".join(f"{line.rstrip()}\n" for line in output.splitlines())) is not None


def parse(page: str) -> list[Example]:
    """Returns the examples of a page in order. Raises ValueError if a block does not begin with a command."""
    examples: list[Example] = []
    for block in re.finditer(r"^( *)```console\n(.*?)^\1```", page, re.MULTILINE | re.DOTALL):
        first = page.count("\n", 0, block.start(2)) + 1
        lines = [line.removeprefix(block[1]) for line in block[2].splitlines()]
        if not lines or not lines[0].startswith("$ "):
            raise ValueError(f"the console block at line {first} does not begin with `$ `")
        is_continued = False
        for number, line in enumerate(lines, first):
            if is_continued:
                examples[-1].command += f"\n{line}"
            elif line.startswith("$ "):
                examples.append(Example(number, line.removeprefix("$ ")))
            else:
                examples[-1].expected.append(line)
                continue
            is_continued = line.endswith("\\")
    return examples
