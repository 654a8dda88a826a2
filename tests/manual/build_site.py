"""Builds the manual with mdBook, and checks its table of contents, links and anchors without using the network.

The links are checked twice, in the built site and in the Markdown files as a code host shows them. mdBook and lychee
are installed under `target/` if they are missing, from conda-forge if micromamba is available, and otherwise by Cargo.
"""

import os
import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
TARGET = ROOT / os.environ.get("CARGO_TARGET_DIR", "target")
SITE = TARGET / "book"
VERSIONS = {"mdbook": "0.5.2", "lychee": "0.23.0"}


def succeeds(*command: str | Path) -> bool:
    """Prints and runs a command, and returns whether it succeeded."""
    print("==", *command, flush=True)
    return subprocess.run(command, cwd=ROOT, check=False).returncode == 0


def find_tool(name: str) -> Path | None:
    """Returns the path of a tool in its pinned version, after installing it if necessary."""
    install = [str(ROOT / "tests/runner/cargo-tool.sh"), name, VERSIONS[name]]
    result = subprocess.run(install, stdout=subprocess.PIPE, text=True, check=False)
    return Path(result.stdout.strip()) if result.returncode == 0 else None


def check_contents() -> bool:
    """Checks that SUMMARY.md lists every page, because mdBook silently leaves out the others."""
    listed = re.findall(r"\]\((.+\.md)\)", (DOCS / "SUMMARY.md").read_text(encoding="utf-8"))
    pages = {page.relative_to(DOCS).as_posix() for page in DOCS.rglob("*.md")}
    missing = sorted(pages - {*listed, "SUMMARY.md"})
    for page in missing:
        print(f"docs/SUMMARY.md does not list {page}")
    return not missing


def check_links(lychee: Path) -> bool:
    """Checks the local links and anchors of the site, of its sources and of the Markdown files in the root."""
    command: list[str | Path] = [lychee, "--offline", "--include-fragments", "--no-progress", "--no-ignore"]
    site = succeeds(*command, "--root-dir", SITE, SITE)
    sources = succeeds(*command, "*.md", "docs/**/*.md")
    return site and sources


def main() -> int:
    """Runs the checks whose tools are available, and returns the exit status."""
    if not check_contents():
        return 1
    mdbook = find_tool("mdbook")
    if mdbook is None:
        print("skipped: mdBook cannot be installed with micromamba or cargo")
        return 77
    if not succeeds(mdbook, "build", "--dest-dir", SITE, DOCS):
        return 1
    lychee = find_tool("lychee")
    if lychee is None:
        print("lychee is skipped: it cannot be installed with micromamba or cargo, so no link was checked")
        return 0
    return 0 if check_links(lychee) else 1


if __name__ == "__main__":
    sys.exit(main())
