#!/usr/bin/env python3
"""Pays a payroll that LibreOffice has saved in an English and a German locale, across a killed client and a killed node.

    tests/books/payroll.py PROGRAM [--rows N] [--port PORT]

Each payee must receive its salary exactly once. The printed seconds include the restarts of the client and the node.
"""

import argparse
import contextlib
import csv
import json
import os
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

from devnet import (
    ENVIRONMENT,
    FIRST_PORT,
    Devnet,
    call,
    free_ports,
    post,
    run,
    started,
    until,
)
from signing import Key

BECH32 = "qpzry9x8gf2tvdw0s3jn54khce6mua7l"
#: The separator, the quote and the encoding of LibreOffice's filter, the header, and the start of a salary as it is saved.
LOCALES = {
    "en-US": ("44,34,76", ["Name", "Reference", "Amount", "Address", "Memo"], b'"1,234.50 '),
    "de-DE": ("59,34,1", ["Name", "Beleg-Nr.", "Betrag", "Empfänger", "Verwendungszweck"], b";1.234,50 \x80"),
}
LOCALE_SETTING = """<oor:items xmlns:oor="http://openoffice.org/2001/registry"><item oor:path="/org.openoffice.Setup/L10N">
<prop oor:name="ooSetupSystemLocale" oor:op="fuse"><value>{}</value></prop></item></oor:items>"""
WORKBOOK = """<?xml version="1.0" encoding="UTF-8"?>
<office:document xmlns:office="{urn}office:1.0" xmlns:table="{urn}table:1.0" xmlns:text="{urn}text:1.0" xmlns:style="{urn}style:1.0"
 xmlns:number="{urn}datastyle:1.0" office:version="1.3" office:mimetype="application/vnd.oasis.opendocument.spreadsheet">
<office:automatic-styles><number:number-style style:name="euros">
<number:number number:decimal-places="2" number:min-integer-digits="1" number:grouping="true"/><number:text> €</number:text>
</number:number-style><style:style style:name="money" style:family="table-cell" style:data-style-name="euros"/></office:automatic-styles>
<office:body><office:spreadsheet><table:table table:name="Payroll">{rows}</table:table></office:spreadsheet></office:body>
</office:document>"""


def address(account: bytes) -> str:
    """Returns an account's address in bech32m (BIP 350)."""
    bits = int.from_bytes(account, "big") << 4
    data = [bits >> shift & 31 for shift in range(255, -1, -5)]
    check = 1
    for value in [*(letter >> 5 for letter in b"quorate"), 0, *(letter & 31 for letter in b"quorate"), *data, *[0] * 6]:
        top, check = check >> 25, (check & 0x1FFFFFF) << 5 ^ value
        for bit, generator in enumerate((0x3B6A57B2, 0x26508E6D, 0x1EA119FA, 0x3D4233DD, 0x2A1462B3)):
            check ^= generator * (top >> bit & 1)
    data += [(check ^ 0x2BC830A3) >> shift & 31 for shift in range(25, -1, -5)]
    return "quorate1" + "".join(BECH32[value] for value in data)


def new_address(number: int) -> str:
    """Returns the address of a key that depends only on the number."""
    return address(bytes.fromhex(Key(f"payee {number}".encode()).public))


def cell(value: str | int) -> str:
    """Returns a cell with a text, or with a number of cents."""
    if isinstance(value, int):
        return f'<table:table-cell table:style-name="money" office:value-type="float" office:value="{value / 100:.2f}"/>'
    return f'<table:table-cell office:value-type="string"><text:p>{value}</text:p></table:table-cell>'


def save_with_libreoffice(directory: Path, locale: str, salaries: dict[str, int]) -> Path:
    """Saves a payroll with a title and an empty row as CSV, with each cell as the locale shows it."""
    options, header, first_salary = LOCALES[locale]
    rows: list[list[str | int]] = [["Payroll, March 2027"], [""], [*header]]
    for number, (payee, cents) in enumerate(salaries.items()):
        rows.append([f"Müller, {number}", f"{locale}-E{number:05}", cents, payee, "Gehalt März"])
    table = "".join(f"<table:table-row>{''.join(map(cell, row))}</table:table-row>" for row in rows)
    workbook = directory / f"{locale}.fods"
    workbook.write_text(WORKBOOK.format(urn="urn:oasis:names:tc:opendocument:xmlns:", rows=table), encoding="utf-8")
    profile = directory / f"profile-{locale}"
    (profile / "user").mkdir(parents=True)
    (profile / "user/registrymodifications.xcu").write_text(LOCALE_SETTING.format(locale))
    export = ["--convert-to", f"csv:Text - txt - csv (StarCalc):{options}", "--outdir", directory]
    run("soffice", f"-env:UserInstallation={profile.as_uri()}", "--headless", *export, workbook)
    file = workbook.with_suffix(".csv")
    assert first_salary in file.read_bytes(), file.read_bytes()[:400]
    return file


@contextlib.contextmanager
def paying(net: Devnet, file: Path) -> Iterator[subprocess.Popen[bytes]]:
    """Runs `quorate pay` against the second validator, and kills it at the end of the block."""
    key = net.directory / "accounts/demo-1.json"
    command = [net.program, "pay", file, "--key", key, "--rpc", net.urls[1], "--genesis", net.genesis, "--allow-new-accounts", "--yes"]
    with file.with_suffix(".log").open("a") as log:
        process = subprocess.Popen(list(map(str, command)), stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=ENVIRONMENT)
    try:
        yield process
    finally:
        process.kill()
        process.wait()


def pay_across_kills(net: Devnet, file: Path, rows: int) -> None:
    """Kills the client after a tenth of the rows. Then it kills and restarts the node of a second client, which must finish."""
    payer = net.manifest["accounts"][0]["address"]
    start = net.call("account", address=payer)["nonce"]

    def wait_for_a_pending_batch(client: subprocess.Popen[bytes], committed: int) -> None:
        def is_reached() -> bool:
            assert client.poll() is None, file.with_suffix(".log").read_text()
            nonces = call(net.urls[1], "pending_nonce", address=payer)
            return bool(nonces["pending_nonce"] - start > committed)

        until(f"more than {committed} payments are sent", is_reached, 600)

    with paying(net, file) as client:
        wait_for_a_pending_batch(client, rows // 10)
    with paying(net, file) as client:
        wait_for_a_pending_batch(client, rows // 2)
        os.kill(json.loads((net.directory / "devnet.json").read_text())["validators"][1]["pid"], signal.SIGKILL)
        until("the node restarts", lambda: net.cli("devnet", "--dir", net.directory, "--restart", 1, check=False).returncode == 0)
        assert client.wait(900) == 0, file.with_suffix(".log").read_text()


def check_result(net: Devnet, file: Path, locale: str, rows: int) -> None:
    """Checks that the result file has a different transaction for each row, and compares a sample with the chain."""
    with file.with_suffix(".result.csv").open(encoding="utf-8-sig", newline="") as text:
        results = list(csv.DictReader(text, delimiter=";" if locale == "de-DE" else ","))
    expected = [(str(number + 4), f"{locale}-E{number:05}", "paid") for number in range(rows)]
    assert [(row["row"], row["reference"], row["outcome"]) for row in results] == expected
    assert len({row["transaction"] for row in results} - {""}) == rows
    for row in results[::100]:
        found = call(net.urls[1], "tx", id=row["transaction"].lstrip("'"))
        guard, _, transfer = found["transaction"]["instructions"]
        assert (found["receipt"]["status"], found["height"]) == ("success", int(row["height"])), found
        assert bytes.fromhex(guard["key"]).decode() == f"idempotency/{row['reference']}"
        assert bytes.fromhex(transfer["memo"]).decode() == "Gehalt März"


def balances(url: str, accounts: list[str]) -> list[int]:
    """Returns the sum of each account's balances."""
    sums = []
    for start in range(0, len(accounts), 100):
        batch = accounts[start : start + 100]
        calls = [{"jsonrpc": "2.0", "id": n, "method": "account", "params": {"address": one}} for n, one in enumerate(batch)]
        for reply in sorted(post(url, calls), key=lambda reply: int(reply["id"])):
            sums.append(sum(int(balance["amount"]) for balance in reply["result"]["balances"]))
    return sums


def main() -> int:
    """Runs the check, and returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the quorate binary")
    parser.add_argument("--rows", type=int, default=10_000, help="the number of payees, at least 4000")
    parser.add_argument("--port", type=int, default=FIRST_PORT, help="the first port to try for the devnet")
    options = parser.parse_args()
    if not shutil.which("soffice"):
        print("skipped: LibreOffice is needed (Debian: apt-get install libreoffice-calc-nogui)")
        return 77

    choices = random.Random(71)
    cents = [123_450, *(choices.randrange(1, 2_000_000) for _ in range(options.rows - 1))]
    salaries = {new_address(number): salary for number, salary in enumerate(cents)}
    with tempfile.TemporaryDirectory() as name, started(options.program, Path(name, "net"), 4, free_ports(options.port, 8)) as net:
        # There is money for every row several times over, so only the references can prevent a second payment.
        supply = f"{10 * sum(cents)} units"
        key = net.directory / "accounts/demo-1.json"
        net.cli("tx", "create-asset", "--symbol", "EUR", "--decimals", 2, "--supply", supply, "--key", key, "--wait")
        for months, locale in enumerate(LOCALES, 1):
            file = save_with_libreoffice(Path(name), locale, salaries)
            began = time.monotonic()
            pay_across_kills(net, file, options.rows)
            paid = time.monotonic()
            check_result(net, file, locale, options.rows)
            repeated = time.monotonic()
            with paying(net, file) as client:
                assert client.wait(900) == 0
            seconds = f"{paid - began:.1f} s, and a repetition took {time.monotonic() - repeated:.1f} s"
            check_result(net, file, locale, options.rows)
            assert balances(net.urls[1], list(salaries)) == [months * salary for salary in cents]
            print(f"{locale}: {options.rows} rows were paid exactly once in {seconds}", flush=True)
    return 0


if __name__ == "__main__":
    sys.exit(main())
