#!/usr/bin/env python3
"""Checks `quorate pay` against a devnet: problems, repetitions, conflicts, failures, the result file and approvals.

    tests/books/payment_files.py PROGRAM [--port PORT]

The dialects of CSV are covered by the reader's unit tests, and a large file with crashes by payroll.py.
"""

import argparse
import csv
import json
import os
import pty
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any

from devnet import ENVIRONMENT, FIRST_PORT, Devnet, free_ports, run, started, until
from payroll import address, new_address
from signing import Key


class Office:
    """A payer with euros, and a directory for its files."""

    def __init__(self, net: Devnet, directory: Path) -> None:
        self.net, self.directory = net, directory
        self.keys = [net.directory / f"accounts/demo-{number}.json" for number in (1, 2)] + [directory / "third.json"]
        net.cli("keys", "account", "--out", self.keys[2])
        self.public_keys = [json.loads(key.read_text())["public"] for key in self.keys]
        self.accounts = [address(bytes.fromhex(key)) for key in self.public_keys]
        self.payee = self.accounts[1]
        self.send("register-account", "--address", self.accounts[2])
        self.send("create-asset", "--symbol", "EUR", "--decimals", 2, "--supply", "100000.00", "--freezable")
        self.euro = net.call("list_assets", symbol="EUR")["items"][0]["id"]

    def send(self, *arguments: object) -> Any:
        """Sends a transaction from the payer."""
        return json.loads(self.net.cli("tx", *arguments, "--key", self.keys[0], "--wait", "--json").stdout)

    def write(self, name: str, text: str, encoding: str = "utf-8") -> Path:
        """Writes a file in which `@` stands for the payee."""
        file = self.directory / f"{name}.csv"
        file.write_bytes(text.replace("@", self.payee).encode(encoding))
        return file

    def pay(self, file: Path, *options: object, status: int = 0, key: int = 0) -> Any:
        """Runs the command for the payer, and returns its JSON output together with its error and warnings."""
        signing = ["--account", self.accounts[0], "--key", self.keys[key]]
        done = self.net.cli("pay", file, *signing, "--genesis", self.net.genesis, "--json", *options, check=False)
        assert done.returncode == status, done
        return json.loads(done.stdout or "{}") | json.loads(done.stderr or "{}")

    def pay_when_asked(self, file: Path, *options: object, meanwhile: Callable[[], object] = lambda: None) -> tuple[int, str, str]:
        """Answers the command's question on a terminal. Returns the exit status, and the output before and after the answer."""
        keyboard, terminal = pty.openpty()
        command = [str(part) for part in (self.net.program, "pay", file, "--rpc", self.net.url, *options)]
        with subprocess.Popen(command, stdin=terminal, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, env=ENVIRONMENT) as process:
            assert process.stdout
            shown = ""
            while "Type yes" not in shown and (line := process.stdout.readline()):
                shown += line
            meanwhile()
            os.write(keyboard, b"yes\n")
            rest = process.stdout.read()
        os.close(keyboard)
        os.close(terminal)
        return process.returncode, shown, rest

    def cents(self, account: str) -> int:
        """Returns an account's balance of euros."""
        return sum(int(one["amount"]) for one in self.net.call("account", address=account)["balances"] if one["asset"] == self.euro)

    def nonce(self) -> int:
        """Returns the number of the payer's transactions."""
        return int(self.net.call("account", address=self.accounts[0])["nonce"])


def results(file: Path, separator: str = ",") -> list[dict[str, str]]:
    """Reads the result file of a payment file."""
    with file.with_suffix(".result.csv").open(encoding="utf-8-sig", newline="") as text:
        return list(csv.DictReader(text, delimiter=separator))


def outcomes(report: Any) -> list[str]:
    """Returns the outcome of each row."""
    return [row["outcome"] for row in report["rows"]]


def all_problems_are_listed_and_nothing_is_paid(office: Office) -> None:
    """Checks problems of the file and of the chain's state together."""
    closed, frozen = Key(b"closed").public, office.accounts[2]
    office.send("register-account", "--address", closed)
    office.send("set-status", "--address", closed, "--status", "closed")
    office.send("transfer", "--to", frozen, "--amount", "1.00 EUR")
    office.send("freeze-holder", "--asset", "EUR", "--holder", frozen)
    rows = [
        ("@,200000,A1", None),
        ("", None),
        ('@,"1,250",A2', "ambiguous"),
        ("@x,1,A3", "typing error"),
        ("@,1,0007", "leading zeros"),
        (f"{new_address(1)},1,A4", "--allow-new-accounts"),
        (f"{Key(b'hex').public},1,A5", "no checksum"),
        (f"{'01' + '00' * 31},1,A9", "no key"),
        (f"{closed},1,A6", "closed"),
        (f"{frozen},1,A7", "frozen"),
        ("Total,5,", "total"),
        ("@,1 USD,A8", "USD"),
    ]
    file, before = office.write("wrong", "Payroll\nto,amount,reference\n" + "".join(f"{row}\n" for row, _ in rows)), office.nonce()
    problems = office.pay(file, "--asset", "EUR", "--yes", status=1)["problems"]
    expected = [(None, "has only 99999.00 EUR"), *((number, words) for number, (_, words) in enumerate(rows, 3) if words)]
    assert [problem["row"] for problem in problems] == [number for number, _ in expected], problems
    assert all(words in problem["message"] for problem, (_, words) in zip(problems, expected)), problems
    assert office.nonce() == before and not file.with_suffix(".result.csv").exists()
    office.send("freeze-holder", "--asset", "EUR", "--holder", frozen, "--thaw")


def a_file_is_paid_once_and_a_changed_one_is_a_conflict(office: Office) -> None:
    """Repeats a file in another dialect, after `quorate tx transfer` has paid one of its rows."""
    before = office.cents(office.payee)
    by_hand = office.send("transfer", "--to", office.payee, "--amount", "3.00 EUR", "--idempotency-key", "B3")
    text = "Empfänger;Betrag;Referenz;Zweck;Name\r\n@;1.250,50 €;B1;März;x\r\n@;2 UNIT;B2;=1+1;y\r\n@;3 €;B3;;z\r\n"
    file = office.write("german", text, "cp1252")
    assert "--encoding" in office.pay(file, "--check", status=1)["problems"][0]["message"]
    encoding = ("--encoding", "windows-1252")
    checked = office.pay(file, *encoding, "--check")
    assert outcomes(checked) == ["unpaid", "unpaid", "paid"] and checked["ignored_columns"] == ['E "Name"'], checked
    assert {total["symbol"]: total["amount"] for total in checked["totals"]} == {"EUR": "125350", "UNIT": "2"}
    assert "--yes" in office.pay(file, *encoding, status=1)["error"]["message"]
    assert "already exists" in office.pay(file, *encoding, "--yes", "--out", file, status=1)["error"]["message"]
    assert office.cents(office.payee) == before + 300 and not file.with_suffix(".result.csv").exists()

    transactions = [row["transaction"] for row in office.pay(file, *encoding, "--yes")["rows"]]
    assert transactions[2] == by_hand["id"]
    written = [(row["row"], row["outcome"], row["amount"], row["memo"]) for row in results(file, ";")]
    assert written == [("2", "paid", "1250,50", "März"), ("3", "paid", "2", "'=1+1"), ("4", "paid", "3,00", "")]

    nonce = office.nonce()
    text = "memo,reference,asset,amount,to\nMa\u0308rz,B1,EUR,1250.5,@\n=1+1,B2,UNIT,2,@\n,B3,EUR,3,@\n"
    again = office.write("english", text, "utf-16")
    assert outcomes(office.pay(again)) == ["paid"] * 3
    assert [row["transaction"] for row in results(again)] == transactions
    changed = office.write("changed", text.replace("1250.5", "1250.6") + ",B4,EUR,4,@\n")
    assert [problem["row"] for problem in office.pay(changed, "--yes", status=1)["problems"]] == [2]
    assert "result file" in office.pay(again.with_suffix(".result.csv"), "--yes", status=1)["problems"][0]["message"]
    assert (office.nonce(), office.cents(office.payee)) == (nonce, before + 125_350)


def no_column_or_cell_is_chosen_silently(office: Office) -> None:
    """Checks files that have two readings, and the option that settles them."""
    for text, words in [
        ("To,Amount,Currency Code,Reference\n@,100,EUR,G1\n@,9000,JPY,G2", 'marked "JPY"'),
        ("To,Amount,Pay Ccy,Reference\n@,100,EUR,G1\n@,9000,JPY,G2", "--ignore-column C"),
        ("Payroll (UNIT)\nTo,Amount,Reference\n@,100,G1", "names the currency UNIT"),
        ("To,Amount,Cur,Reference\n@,100,EUR,G1\n@,9000,JPY,G2\n@,1,see note,G3", "--ignore-column C"),
        (f"Account,Beneficiary Account,Amount,Reference\n@,{office.accounts[2]},1,G1", 'can both mean "to"'),
        (f"Account,Creditor,Amount,Reference\n@,{office.accounts[2]},1,G1", "--ignore-column B"),
        ("to,reference,amount,memo\n@,G1,1,250.00", 'or "1,250.00"'),
        ("to,amount,reference\n@,1,2027:17", "a date or a time"),
        ("to,reference,amount,Gross\n@,G1,1.00,2.00", "--ignore-column D"),
    ]:
        file = office.write("doubtful", text + "\n")
        (problem,) = office.pay(file, "--asset", "EUR", "--yes", status=1)["problems"]
        assert words in problem["message"], problem
    settled = office.pay(file, "--asset", "EUR", "--yes", "--ignore-column", "gross")
    assert [(row["amount"], row["outcome"]) for row in settled["rows"]] == [("100", "paid")]

    respelled = office.pay(office.write("respelled", "to,amount,reference,memo\n@,€1,g1,?ukasz\n"), "--yes", status=1)
    assert 'already used as "G1"' in respelled["problems"][0]["message"] and "question mark" in str(respelled), respelled
    # Without --account, a board does not excuse a balance that is too low.
    forgetful = ["pay", office.write("forgot", "to,amount,reference\n@,€9000,G3\n"), "--key", office.keys[2], "--check"]
    done = office.net.cli(*forgetful, "--board", office.directory, check=False)
    assert done.returncode == 1 and "has only" in done.stdout, done


def an_ordinary_file_needs_no_option_and_says_if_it_is_unverified(office: Office) -> None:
    """Checks a file whose title has a word like a symbol, and whose execution date is today in a time zone far to the east."""
    today = datetime.now(timezone(timedelta(hours=14))).date()
    file = office.write("ordinary", f"PAYMENTS IN MAY\nto,amount,reference,Execution date\n@,€1,K1,{today}\nTotal,1,,\n")
    command = [office.net.program, "pay", file, "--key", office.keys[0], "--rpc", office.net.url, "--check"]
    for options, words in [([], "no problems (unverified)."), (["--genesis", office.net.genesis], "no problems.")]:
        done = run(*command, *options, check=False, env={**ENVIRONMENT, "TZ": "EAST-14"})
        assert done.returncode == 0 and words in done.stdout, done


def new_accounts_need_options(office: Office) -> None:
    """Pays an address with a checksum and one without."""
    unchecked = Key(b"hex").public
    file = office.write("new", f"to,amount,reference\n{new_address(1)},€1,C1\n{unchecked},€2,C2\n")
    assert [problem["row"] for problem in office.pay(file, "--yes", "--allow-new-accounts", status=1)["problems"]] == [3]
    assert office.pay(file, "--yes", "--allow-new-accounts", "--allow-no-checksum")["new_accounts"] == 2
    assert office.cents(unchecked) == 200


def a_row_that_fails_after_the_question_is_paid_by_a_repetition(office: Office) -> None:
    """Freezes a payee while the command waits for its answer on a terminal."""
    frozen = office.accounts[2]
    file = office.write("asked", f"to,amount,reference\n{frozen},€1,D1\n@,€2,D2\n")
    freeze = ["freeze-holder", "--asset", "EUR", "--holder", frozen]
    status, shown, rest = office.pay_when_asked(file, "--key", office.keys[0], meanwhile=lambda: office.send(*freeze))
    assert status == 1 and "3.00 EUR" in shown and "row 2: " in rest and "(unverified)" in rest, shown + rest
    assert [row["outcome"] for row in results(file)] == ["failed", "paid"]
    office.send("freeze-holder", "--asset", "EUR", "--holder", frozen, "--thaw")
    assert outcomes(office.pay(file, "--yes")) == ["paid", "paid"]
    assert office.cents(frozen) == 200


def an_interrupted_run_writes_its_result(office: Office) -> None:
    """Presses Ctrl-C before the second of two batches. The result goes to a pipe, which holds the command up until it is read."""
    before, pipe = office.cents(office.payee), office.directory / "pipe"
    os.mkfifo(pipe)
    file = office.write("long", "to,amount,reference\n" + "".join(f"@,€1,E{number}\n" for number in range(1_010)))
    command = [office.net.program, "pay", file, "--key", office.keys[0], "--rpc", office.net.url, "--out", pipe, "--yes"]
    client = subprocess.Popen(list(map(str, command)), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, env=ENVIRONMENT)
    with pipe.open("rb") as reader:
        client.send_signal(signal.SIGINT)
        received = []

        def has_ended() -> bool:
            status = client.poll()
            received.append(reader.read())
            return status is not None

        until("the command ends", has_ended)
    text = b"".join(received).decode()
    first, written = ([row["outcome"] for row in csv.DictReader(version.splitlines())] for version in text.split("\ufeff")[1:])
    assert set(first) == {"unknown"}
    assert client.returncode == 1 and set(written) <= {"paid", "unpaid"} and written[-1] == "unpaid"
    assert office.cents(office.payee) == before + 100 * written.count("paid")
    assert all(row["transaction"] for row in office.pay(file, "--yes")["rows"])
    assert office.cents(office.payee) == before + 101_000


def a_multisig_account_approves_a_file_at_once(office: Office) -> None:
    """Makes the payer a 2-of-3 account, and pays a file that needs two transactions."""
    signers = [word for key in office.public_keys for word in ("--with", key)]
    office.send("set-keys", *signers, "--threshold", 2)
    before, board = office.cents(office.payee), office.directory / "board"
    board.mkdir()
    text = "to,amount,reference\n" + "".join(f"@,€1,F{number}\n" for number in range(25))
    file = office.write("multisig", text)
    assert "--board" in office.pay(file, "--yes", status=1)["error"]["message"]
    first = office.pay(file, "--yes", "--board", board, status=1, key=1)
    # A repetition signs nothing, so it asks no question.
    second = office.pay(file, "--board", board, status=1, key=1)
    assert outcomes(first) == outcomes(second) == [row["outcome"] for row in results(file)] == ["requested"] * 25
    assert len(first["requests"]) == 1 and first["requests"][0]["id"] == second["requests"][0]["id"]
    changed = office.write("multisig-changed", text.replace("€1,F3\n", "€9,F3\n"))
    (problem,) = office.pay(changed, "--yes", "--board", board, status=1, key=1)["problems"]
    assert problem["row"] == 5 and f"author {office.accounts[1]} withdraw" in problem["message"], problem
    assert office.cents(office.payee) == before

    approve = ["inbox", "approve", first["requests"][0]["id"], "--board", board, "--key", office.keys[2], "--yes"]
    office.net.cli(*approve, "--genesis", office.net.genesis)
    assert outcomes(office.pay(file, "--board", board, key=1)) == ["paid"] * 25
    assert len({row["transaction"] for row in results(file)} - {""}) == 2
    # Enough keys need no board.
    both = office.write("both-keys", text + "@,€1,F25\n")
    assert outcomes(office.pay(both, "--yes", "--key", office.keys[2])) == ["paid"] * 26
    assert office.cents(office.payee) == before + 2_600


def the_question_includes_a_request_that_was_held_back(office: Office) -> None:
    """Repeats a file with a further row, after its request was approved but not submitted."""
    before, board = office.cents(office.payee), ["--board", office.directory / "board"]
    text = "to,amount,reference\n@,€5,H1\n"
    (request,) = office.pay(office.write("held", text), "--yes", *board, status=1, key=1)["requests"]
    approve = ["inbox", "approve", request["id"], *board, "--key", office.keys[2], "--yes", "--no-submit"]
    office.net.cli(*approve, "--genesis", office.net.genesis)
    keys = ["--account", office.accounts[0], "--key", office.keys[1], "--key", office.keys[2]]
    status, shown, rest = office.pay_when_asked(office.write("held", text + "@,€1,H2\n"), *board, *keys)
    assert status == 0 and "2 of the payments, 6.00 EUR" in shown and "paid now" in shown, shown + rest
    assert office.cents(office.payee) == before + 600


def a_row_paid_by_hand_does_not_strand_the_others(office: Office) -> None:
    """Pays the first of 30 requested rows directly, which closes the request although its second part could still be paid."""
    before, board = office.cents(office.payee), ["--board", office.directory / "board"]
    text = "to,amount,reference\n" + "".join(f"@,€1,J{number}\n" for number in range(30))
    file = office.write("stranded", text)
    office.pay(file, "--yes", *board, status=1, key=1)
    office.pay(office.write("by-hand", "to,amount,reference\n@,€1,J0\n"), "--yes", "--key", office.keys[2])
    changed = office.write("stranded-changed", text.replace("€1,J29", "€9,J29"))
    assert [problem["row"] for problem in office.pay(changed, "--yes", *board, status=1, key=1)["problems"]] == [31]
    office.pay(file, "--yes", *board, status=1, key=1)
    (request,) = [one for one in office.pay(file, *board, status=1, key=1)["requests"] if one["state"] == "waiting"]
    office.net.cli("inbox", "approve", request["id"], *board, "--key", office.keys[2], "--yes", "--genesis", office.net.genesis)
    assert outcomes(office.pay(file, *board, key=1)) == ["paid"] * 30
    assert office.cents(office.payee) == before + 3_000


def a_row_that_is_cancelled_during_a_run_is_reported_as_cancelled(net: Devnet, directory: Path) -> None:
    """Cancels the first row while the chain's block interval holds it back."""
    payer, payee = (account["address"] for account in net.manifest["accounts"][:2])
    signing = ["--key", net.directory / "accounts/demo-1.json"]
    net.cli("tx", "transfer", "--to", payee, "--amount", "1 UNIT", *signing, "--wait")
    nonce = int(net.call("account", address=payer)["nonce"])
    file = directory / "cancelled.csv"
    file.write_text(f"to,amount,reference\n{payee},2 UNIT,H1\n{payee},3 UNIT,H2\n")
    with ThreadPoolExecutor() as pool:
        paying = pool.submit(net.cli, "pay", file, *signing, "--yes", check=False)
        until("both rows are pending", lambda: int(net.call("pending_nonce", address=payer)["pending_nonce"]) == nonce + 2)
        net.cli("tx", "cancel", "--nonce", nonce, "--idempotency-key", "H1", *signing, "--wait")
    for done in (paying.result(), net.cli("pay", file, *signing, "--yes", check=False)):
        assert done.returncode == 1 and "row 2: the payer has cancelled" in done.stdout, done
    assert [row["outcome"] for row in results(file)] == ["cancelled", "paid"]


def main() -> int:
    """Runs the checks, and returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the quorate binary")
    parser.add_argument("--port", type=int, default=FIRST_PORT, help="the first port to try for the devnet")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as name, started(options.program, Path(name, "net"), 1, free_ports(options.port, 2)) as net:
        office = Office(net, Path(name))
        for check in (
            all_problems_are_listed_and_nothing_is_paid,
            a_file_is_paid_once_and_a_changed_one_is_a_conflict,
            no_column_or_cell_is_chosen_silently,
            an_ordinary_file_needs_no_option_and_says_if_it_is_unverified,
            new_accounts_need_options,
            a_row_that_fails_after_the_question_is_paid_by_a_repetition,
            an_interrupted_run_writes_its_result,
            a_multisig_account_approves_a_file_at_once,
            the_question_includes_a_request_that_was_held_back,
            a_row_paid_by_hand_does_not_strand_the_others,
        ):
            check(office)
            print("ok:", check.__name__.replace("_", " "), flush=True)
    port = free_ports(options.port, 2)
    with tempfile.TemporaryDirectory() as name, started(options.program, Path(name, "net"), 1, port, "--block-interval-ms=8000") as net:
        a_row_that_is_cancelled_during_a_run_is_reported_as_cancelled(net, Path(name))
        print("ok: a row that is cancelled during a run is reported as cancelled")
    return 0


if __name__ == "__main__":
    sys.exit(main())
