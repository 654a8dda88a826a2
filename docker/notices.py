#!/usr/bin/env python3
"""Write the licence files that must accompany the `quorate` program.

Usage: docker/notices.py DIRECTORY

The directory receives three files:

    LICENSE                      Quorate's own licence.
    THIRD-PARTY-NOTICES.txt      The licence and notice files of every crate that is linked into the program,
                                 including those of the C and assembly code that these crates bundle.
    RUST-STANDARD-LIBRARY.html   The notices of Rust's standard library, as shipped with the compiler.

The texts come from the crates' sources, so the script needs no network once Cargo has downloaded them. It compiles
nothing, and it fails if it cannot find a licence text for a crate.
"""

import json
import re
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
NOTICE_FILE = re.compile(r"(licen[cs]e|unlicense|copying|copyright|notice|authors)\b|licen[cs]e_", re.IGNORECASE)
COPYRIGHT_COMMENT = re.compile(r"^//\s*(Copyright\b.*\S)", re.MULTILINE)
RULE = "=" * 100
#: The notices of the contracts whose bytecode the program contains.
CONTRACT_NOTICES = ("chain/types/src/contracts/multicall3.LICENSE", "node/bench/src/erc20/README.md")

INTRODUCTION = """\
Third-party software in Quorate

The quorate program contains the Rust crates listed below, and the C and assembly code that they bundle. Each section
names one or more crates and reproduces a file that they contain. Where a crate offers a choice of licences, the texts
of all alternatives that it ships are included.

Quorate's own licence is in the file LICENSE. The notices of Rust's standard library are in RUST-STANDARD-LIBRARY.html.
"""

MIT = """\
Permission is hereby granted, free of charge, to any person obtaining a copy
of this software and associated documentation files (the "Software"), to deal
in the Software without restriction, including without limitation the rights
to use, copy, modify, merge, publish, distribute, sublicense, and/or sell
copies of the Software, and to permit persons to whom the Software is
furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in all
copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS OR
IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY,
FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE
AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER
LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN THE
SOFTWARE."""


@dataclass(frozen=True, order=True)
class Crate:
    """A third-party crate, as its manifest describes it."""

    name: str
    version: str
    licence: str
    repository: str
    authors: tuple[str, ...]
    directory: Path


def output_of(*command: str) -> str:
    """Run a command in the checkout and return its standard output."""
    return subprocess.run(command, cwd=ROOT, check=True, stdout=subprocess.PIPE, encoding="utf-8").stdout


def linked_into(package: str, *options: str) -> set[tuple[str, str]]:
    """Return the name and version of every crate that is linked into a package.

    `cargo metadata` cannot tell this, because it merges the features of the whole workspace and its tests.
    """
    selection = ("--package", package, "--edges", "normal,no-proc-macro", *options)
    tree = output_of("cargo", "tree", "--locked", "--quiet", "--prefix", "none", "--color", "never", *selection)
    return {(name, version.removeprefix("v")) for name, version, *_ in map(str.split, tree.splitlines())}


def third_party_crates() -> list[Crate]:
    """Return the third-party crates in the program and in the WebAssembly verifier that it serves to browsers."""
    linked = linked_into("quorate") | linked_into("quorate-verifier", "--target", "wasm32-unknown-unknown")
    metadata = json.loads(output_of("cargo", "metadata", "--locked", "--quiet", "--format-version", "1"))
    return sorted(
        Crate(
            name=package["name"],
            version=package["version"],
            licence=package["license"] or "see its licence file",
            repository=package["repository"] or f"https://crates.io/crates/{package['name']}",
            authors=tuple(package["authors"]),
            directory=Path(package["manifest_path"]).parent,
        )
        for package in metadata["packages"]
        if package["id"] not in metadata["workspace_members"] and (package["name"], package["version"]) in linked
    )


def read(path: Path) -> str:
    """Return a text file without its leading and trailing blank lines."""
    return path.read_text(encoding="utf-8", errors="replace").strip("\n").rstrip()


def notice_files(crate: Crate) -> list[Path]:
    """Return a crate's licence and notice files at any depth, relative to its directory."""
    found = []
    for path in sorted(crate.directory.rglob("*")):
        relative = path.relative_to(crate.directory)
        is_hidden = any(part.startswith(".") for part in relative.parts)
        is_notice = any(NOTICE_FILE.match(part) for part in relative.parts)
        if is_notice and not is_hidden and path.suffix != ".rs" and path.is_file():
            found.append(relative)
    return found


def standard_notice(crate: Crate) -> str:
    """Compose the notice of a crate that is published without a licence file.

    The notice consists of the copyright lines in the crate's sources, its authors, and the licence that it declares.
    """
    alternatives = re.split(r"\s*/\s*| OR ", crate.licence)
    if "MIT" in alternatives:
        terms = MIT
    elif "Apache-2.0" in alternatives:
        terms = "Licensed under the Apache License, Version 2.0. The file LICENSE contains its text."
    elif "CC0-1.0" in alternatives:
        terms = "Dedicated to the public domain under CC0 1.0 (https://creativecommons.org/publicdomain/zero/1.0/)."
    else:
        sys.exit(
            f"{crate.name} {crate.version} contains no licence file and declares the licence '{crate.licence}'. "
            "Add the text of that licence to docker/notices.py."
        )
    sources = crate.directory.rglob("*.rs")
    holders = sorted({line for source in sources for line in COPYRIGHT_COMMENT.findall(read(source))})
    if crate.authors:
        holders.append("Authors: " + ", ".join(crate.authors))
    return "\n".join(holders or [f"Authors: the contributors to {crate.repository}"]) + "\n\n" + terms


def notices(crates: list[Crate]) -> str:
    """Return the list of crates, followed by each distinct notice and the crates that contain it."""
    origins_by_text: dict[str, list[str]] = {}
    for crate in crates:
        files = notice_files(crate)
        texts = {str(file): read(crate.directory / file) for file in files}
        if not any(re.match("licen|unlicen|copying", file.parts[0], re.IGNORECASE) for file in files):
            texts["no licence file is published, so this is the declared licence"] = standard_notice(crate)
        for origin, text in texts.items():
            origins_by_text.setdefault(text, []).append(f"{crate.name} {crate.version}: {origin}")
    for path in CONTRACT_NOTICES:
        origins_by_text[read(ROOT / path)] = [f"contract bytecode: {path}"]
    index = "".join(f"{crate.name} {crate.version} ({crate.licence}) {crate.repository}\n" for crate in crates)
    sections = ("\n".join([RULE, *origins, RULE, "", text, ""]) for text, origins in origins_by_text.items())
    return "\n".join([INTRODUCTION, index, *sections])


def main() -> None:
    """Write the three files into the directory that the command line names."""
    if len(sys.argv) != 2 or sys.argv[1].startswith("-"):
        sys.exit(__doc__)
    standard_library = Path(output_of("rustc", "--print", "sysroot").strip(), "share/doc/rust/COPYRIGHT-library.html")
    if not standard_library.is_file():
        sys.exit(f"cannot find the standard library's notices at {standard_library}. Use a toolchain from rustup.")
    third_party = notices(third_party_crates())
    directory = Path(sys.argv[1])
    directory.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(ROOT / "LICENSE", directory / "LICENSE")
    shutil.copyfile(standard_library, directory / "RUST-STANDARD-LIBRARY.html")
    (directory / "THIRD-PARTY-NOTICES.txt").write_text(third_party, encoding="utf-8")


if __name__ == "__main__":
    main()
