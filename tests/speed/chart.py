#!/usr/bin/env python3
"""Draws the results of compare.py as an SVG bar chart: chart.py RESULTS.json > CHART.svg"""

import argparse
import json
from collections.abc import Mapping
from html import escape
from pathlib import Path
from typing import Any

WIDTH = 840
ROW_HEIGHT = 44
FIRST_ROW = 56
BAR_WIDTH = 190
#: The left edge, figure, title and subtitle of each panel.
PANELS = [
    (290, "peak_per_s", "Peak throughput", "transactions per second, higher is better"),
    (570, "p50_ms", "Latency of one transaction", "median in milliseconds, lower is better"),
]
#: The chart has its own background, so it is readable even if the page's theme differs from the system's.
STYLE = """
text { font: 14px system-ui, -apple-system, "Segoe UI", Helvetica, Arial, sans-serif; fill: #1f2328 }
.title { font-weight: 600 } .note { font-size: 12px; fill: #59636e }
.page { fill: #ffffff } .own { fill: #0969da } .peer { fill: #8c959f }
@media (prefers-color-scheme: dark) {
  text { fill: #f0f6fc } .note { fill: #9198a1 } .page { fill: #0d1117 } .own { fill: #4493f8 } .peer { fill: #656c76 }
}
"""


def text(x: float, y: float, content: str, style: str = "plain") -> str:
    """Returns a text element."""
    return f'<text x="{x:.0f}" y="{y:.0f}" class="{style}">{escape(content)}</text>'


def draw(results: Mapping[str, Any]) -> str:
    """Returns the chart. Both panels have a linear scale that starts at zero."""
    systems = results["systems"]
    height = FIRST_ROW + ROW_HEIGHT * len(systems) + 28
    parts = [f'<rect class="page" width="{WIDTH}" height="{height}" rx="6"/>']
    for left, _, title, subtitle in PANELS:
        parts += text(left, 24, title, "title"), text(left, 42, subtitle, "note")
    for row, system in enumerate(systems):
        top = FIRST_ROW + ROW_HEIGHT * row
        parts += text(14, top + 14, system["name"], "title"), text(14, top + 30, system["summary"], "note")
        for left, figure, _, _ in PANELS:
            value = system["medians"][figure]
            width = BAR_WIDTH * value / max(other["medians"][figure] for other in systems)
            style = "own" if row == 0 else "peer"
            parts.append(f'<rect class="{style}" x="{left}" y="{top + 5}" width="{width:.1f}" height="22" rx="2"/>')
            parts.append(text(left + width + 6, top + 21, f"{round(value, -2):,.0f}" if value >= 1000 else f"{value:.1f}"))
    parts.append(text(14, height - 12, f"Medians of {results['runs']}. All replicas and the client share {results['machine']}.", "note"))
    title = "Peak throughput and latency of " + "; ".join(system["name"] for system in systems)
    opening = f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{height}" viewBox="0 0 {WIDTH} {height}" role="img">'
    return "\n".join([opening, f"<title>{escape(title)}</title>", f"<style>{STYLE}</style>", *parts, "</svg>", ""])


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("results", type=Path)
    print(draw(json.loads(parser.parse_args().results.read_text())), end="")
