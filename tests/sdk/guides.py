"""Extracts the code of the manual's guides, so that the tests run what readers copy."""

import re

from network import ROOT


def blocks(page, language, devnet=None):
    """Returns the code blocks of one language in a page of `docs/building`, with the ports of the given devnet."""
    found = re.findall(rf"^```{language}\n(.*?)^```$", (ROOT / "docs/building" / page).read_text(), re.MULTILINE | re.DOTALL)
    assert found, f"{page} has no {language} code"
    if devnet:
        found = [re.sub(r"127\.0\.0\.1:(266\d\d)", lambda port: f"127.0.0.1:{int(port[1]) - 26600 + devnet.port}", code) for code in found]
    return found


def expected_output(page):
    """Returns a pattern for the page's first `text` block, in which `…` stands for any text."""
    return re.compile(".*".join(map(re.escape, blocks(page, "text")[0].strip().split("…"))))
