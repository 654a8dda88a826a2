#!/usr/bin/env python3
"""Opens CSV statements in LibreOffice in an English and a German locale, and checks the type and value of each cell.

    tests/statements/spreadsheet.py PROGRAM [--port PORT]

The import uses the defaults of LibreOffice's dialog, which splits at commas, semicolons and tabs, and evaluates formulas.
A file for the other locale must show its amounts as text or correctly, and never as other numbers.
"""

import argparse
import json
import math
import shutil
import sys
import tempfile
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "books"))
from devnet import FIRST_PORT, free_ports, run, started  # type: ignore[import-not-found]

MEMOS = [
    "=1+1", "+1+1", "-1+1", "@SUM(1;2)", "\t=1+1", " =1+1", '=HYPERLINK("#A1";"x")', '"=1+1"', 'a","=1+1', 'a";=1+1;"',
    "a,=1+1", "a;=1+1", "a\t=1+1", "a\n=1+1", "a\r\n=1+1", "'=1+1", "\uff1d1+1", "00123", "1,5", "1.500", "1e5", "2026-03-31",
    "TRUE", "WAHR", "Jan 5", "5. März", "9:30 pm", "2027-03-E01", "#1042", "(draft)",
    'Invoice "7", part 2; paid', "Lagergebühren 東京 💶", "\u202e=1+1",
]  # fmt: skip
#: The decimals of each asset, and the amounts of its transfers in smallest units.
ASSETS = {
    "EUR": (2, [1, 1250, 100_000, 10_126, 123_456_789_012_345]),
    "KWD": (3, [1, 1500, 12_345, 1_000_000]),
    "JPY": (0, [1, 1500, 999_999_999_999_999]),
    "WEI": (18, [1, 10**18, 15 * 10**17, 2**127 - 1]),
}
#: The separators, the quote, UTF-8, the first line, no column types, the user's language, quoted fields not forced to
#: text, no special numbers, and formulas evaluated.
DEFAULT_IMPORT = "CSV:44/59/9,34,76,1,,0,false,false,,,false,,true"
LOCALE_SETTING = """<oor:items xmlns:oor="http://openoffice.org/2001/registry"><item oor:path="/org.openoffice.Setup/L10N">
<prop oor:name="ooSetupSystemLocale" oor:op="fuse"><value>{}</value></prop></item></oor:items>"""
TABLE = "{urn:oasis:names:tc:opendocument:xmlns:table:1.0}"
OFFICE = "{urn:oasis:names:tc:opendocument:xmlns:office:1.0}"
TEXT = "{urn:oasis:names:tc:opendocument:xmlns:text:1.0}"


@dataclass(frozen=True)
class Cell:
    """A cell as LibreOffice has stored it."""

    kind: str
    value: str
    is_formula: bool


def make_statements(program: Path, directory: Path, port: int) -> dict[str, Any]:
    """Writes both CSV dialects for each asset, and returns the statements as JSON."""
    statements = {}
    with started(program, directory / "net", 1, port) as net:
        payer, payee = (account["address"] for account in net.manifest["accounts"][:2])
        keys = [net.directory / f"accounts/demo-{number}.json" for number in (1, 2)]

        def send(key: Path, steps: list[dict[str, Any]]) -> None:
            (directory / "steps.json").write_text(json.dumps(steps))
            net.cli("tx", "steps", directory / "steps.json", "--key", key, "--wait")

        supply = {"supply": f"{2**128 - 1} units", "rules": {}}
        for symbol, (decimals, amounts) in ASSETS.items():
            send(keys[0], [{"type": "create_asset", "symbol": symbol, "decimals": decimals, **supply}])
            asset = net.call("list_assets", symbol=symbol)["items"][0]["id"]
            transfer = {"type": "transfer", "asset": asset}
            payments = [(amount, "") for amount in amounts] + [(7, memo) for memo in MEMOS]
            send(keys[0], [{**transfer, "to": payee, "amount": f"{n} units", "memo_text": memo} for n, memo in payments])
            send(keys[1], [{**transfer, "to": payer, "amount": f"{amount} units"} for amount in amounts])
            command = ["statement", payee, "--asset", symbol, "--from", "2020"]
            net.cli(*command, "--out", directory / f"{symbol}-point.csv")
            net.cli(*command, "--out", directory / f"{symbol}-comma.csv", "--decimal-comma")
            statements[symbol] = json.loads(net.cli(*command, "--json").stdout)
            assert len(statements[symbol]["movements"]) == 2 * len(amounts) + len(MEMOS)
    return statements


def open_in_libreoffice(directory: Path, locale: str) -> Path:
    """Imports all CSV files with a new profile, and returns the directory of the resulting spreadsheets."""
    profile = directory / f"profile-{locale}"
    (profile / "user").mkdir(parents=True)
    (profile / "user/registrymodifications.xcu").write_text(LOCALE_SETTING.format(locale))
    options = [f"-env:UserInstallation={profile.as_uri()}", "--headless", f"--infilter={DEFAULT_IMPORT}"]
    run("soffice", *options, "--convert-to", "fods", "--outdir", directory / locale, *directory.glob("*.csv"))
    return directory / locale


def read_rows(file: Path) -> list[list[Cell]]:
    """Reads the cells of a flat OpenDocument spreadsheet."""
    rows = []
    for row in ElementTree.parse(file).iter(f"{TABLE}table-row"):
        cells = []
        for cell in row.iter(f"{TABLE}table-cell"):
            text = "\n".join("".join(paragraph.itertext()) for paragraph in cell.iter(f"{TEXT}p"))
            value = cell.get(f"{OFFICE}value") or cell.get(f"{OFFICE}date-value") or text
            found = Cell(cell.get(f"{OFFICE}value-type", "empty"), value, f"{TABLE}formula" in cell.attrib)
            cells += [found] * int(cell.get(f"{TABLE}number-columns-repeated", "1"))
        rows.append(cells)
    return rows


def check_amount(row: dict[str, Cell], column: str, units: int, decimals: int, is_own_locale: bool) -> None:
    """Checks a column with amounts, and the column that repeats it as text."""
    cell, exact = row[column], row[f"exact_{column}"]
    if is_own_locale or cell.kind != "string":
        assert cell.kind == "float", (column, cell)
        assert math.isclose(float(cell.value), units / 10**decimals, rel_tol=1e-14), (column, cell, units)
    whole, _, fraction = exact.value.split()[-1].replace(",", ".").partition(".")
    assert exact.kind == "string" and int(whole + fraction) * 10**decimals == units * 10 ** len(fraction), (exact, units)


def check_sheet(cells: list[list[Cell]], statement: Any, is_own_locale: bool) -> None:
    """Compares a spreadsheet with the statement that it was made from."""
    names = [cell.value for cell in cells[0]]
    assert not any(cell.is_formula for row in cells for cell in row), "a cell is a formula"
    assert all(names) and all(len(row) == len(names) for row in cells), "a field was split"
    opening, *rows, closing = (dict(zip(names, row)) for row in cells[1:])
    assert len(rows) == len(statement["movements"]), "a row was split or lost"
    decimals = statement["decimals"]
    for row, balance in ((opening, statement["opening"]), (closing, statement["closing"])):
        check_amount(row, "balance", int(balance["balance"]), decimals, is_own_locale)
        assert row["date"].kind == "date", row["date"]
    for row, line in zip(rows, statement["movements"]):
        check_amount(row, "amount", int(line["amount"]) * (1 if line["credit"] else -1), decimals, is_own_locale)
        check_amount(row, "balance", int(line["balance"]), decimals, is_own_locale)
        time = datetime.fromtimestamp(line["timestamp_ms"] // 1000, UTC)
        assert (row["date"].kind, row["date"].value) == ("date", f"{time:%Y-%m-%d}"), row["date"]
        assert (row["time_utc"].value, row["transaction"].value) == (f"{time:%H:%M:%S}", line["transaction"]), row
        memo = bytes.fromhex(line["memo"]).decode()
        assert row["memo"].kind == ("string" if memo else "empty"), row["memo"]
        # Invisible characters are escaped, and apostrophes are added.
        if memo.isprintable():
            assert row["memo"].value.replace("'", "") == memo.replace("'", ""), (row["memo"], memo)


def main() -> int:
    """Runs the check, and returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the quorate binary")
    parser.add_argument("--port", type=int, default=FIRST_PORT, help="the first port to try for the devnet")
    options = parser.parse_args()
    if not shutil.which("soffice"):
        print("skipped: LibreOffice is needed (Debian: apt-get install libreoffice-calc-nogui)")
        return 77

    with tempfile.TemporaryDirectory() as name:
        directory = Path(name)
        statements = make_statements(options.program.resolve(), directory, free_ports(options.port, 2))
        # This file shows that the import does evaluate formulas, and that the locale takes effect.
        (directory / "control.csv").write_text('"=1+1","1,5"\n')
        for locale, own in (("en-US", "point"), ("de-DE", "comma")):
            sheets = open_in_libreoffice(directory, locale)
            formula, number = read_rows(sheets / "control.fods")[0]
            assert formula.is_formula and (number.kind == "float") == (own == "comma"), (formula, number)
            for dialect in ("point", "comma"):
                for symbol, statement in statements.items():
                    check_sheet(read_rows(sheets / f"{symbol}-{dialect}.fods"), statement, dialect == own)
                count = sum(len(statement["movements"]) for statement in statements.values())
                amounts = "amounts are correct numbers" if dialect == own else "no amount is a wrong number"
                print(f"{locale}, decimal {dialect}: {count} movements, {amounts}, dates are dates, no formulas")
    return 0


if __name__ == "__main__":
    sys.exit(main())
