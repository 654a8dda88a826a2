"""Reads the lines of the model's accounts from every place that shows them, without any option."""

import csv
import io
import json
import re
import threading
from collections.abc import Iterable, Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from typing import Any

from compare import pages
from databases import Database
from devnet import Devnet
from explorer import all_rows
from movements_chain import MEMOS, Books
from movements_model import Holding, Line

MEMO_CELL = re.compile(rf"({'|'.join(sorted(MEMOS, reverse=True))})\s*(?:Reference (INV-\d+))?")


class Receiver(HTTPServer):
    """A webhook receiver that keeps the events by their cursors."""

    def __init__(self, port: int) -> None:
        events: dict[str, Any] = {}

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                event = json.loads(self.rfile.read(int(self.headers["content-length"])))["data"]
                events[event["cursor"]] = event
                self.send_response(204)
                self.end_headers()

            def log_message(self, *_: object) -> None:
                pass

        super().__init__(("127.0.0.1", port), Handler)
        self.events = events
        threading.Thread(target=self.serve_forever, daemon=True).start()


def polled(net: Devnet, query: str) -> Iterator[Any]:
    """Yields the committed events that match a query."""
    cursor, end = "0", str(net.height())
    while "." in cursor or int(cursor) < int(end):
        page = net.call("poll_events", query=query, since=cursor)
        yield from page["notices"]
        cursor = page["cursor"]


def searched(net: Devnet, query: str) -> list[str]:
    """Returns the ids of the transactions that `tx_search` finds, oldest first."""
    found = [net.call("tx_search", query=query, per_page=100)]
    while before := found[-1].get("next"):
        found.append(net.call("tx_search", query=query, per_page=100, before=before))
    return [one["id"] for page in found for one in page["transactions"]][::-1]


def signed(line: Any) -> int:
    return int(line["amount"]) * (1 if line["credit"] else -1)


def of_transactions(books: Books, holding: Holding, transactions: Iterable[Any]) -> list[Line]:
    """Returns the lines in the `movements` of events or of a list's rows."""
    account, asset = holding
    return [
        Line(one[other], sign * int(one["amount"]), bytes.fromhex(one["memo"]).decode(), one.get("reference"))
        for transaction in transactions
        for one in transaction["movements"]
        for own, other, sign in (("from", "to", -1), ("to", "from", 1))
        if transaction["height"] >= books.first_height and (one[own], one["asset"]) == (account, asset)
    ]


def of_statement(books: Books, statement: Any) -> list[Line]:
    lines = [line for line in statement["movements"] if line["height"] >= books.first_height]
    return [Line(line["counterparty"], signed(line), bytes.fromhex(line["memo"]).decode(), line.get("reference")) for line in lines]


def of_list(books: Books, holding: Holding) -> list[Line]:
    return of_transactions(books, holding, pages(books.net, "list_transactions", account=holding[0], asset=holding[1], order="asc"))


def of_csv(books: Books, holding: Holding) -> list[Line]:
    text = books.download(holding[0], f".csv?asset={holding[1]}").decode("utf-8-sig")
    rows = [row for row in csv.DictReader(io.StringIO(text, newline="")) if row["amount"] and int(row["height"]) >= books.first_height]
    ids = {name: books.net.call("account", address=name)["address"] for name in {row["counterparty"] for row in rows} if name}
    return [Line(ids.get(row["counterparty"]), int(row["amount"].replace(".", "")), row["memo"], row["reference"] or None) for row in rows]


def of_sql(books: Books, holding: Holding, database: Database) -> list[Line]:
    query = f"SELECT * FROM postings WHERE account = :account AND asset = :asset AND height >= {books.first_height} ORDER BY line"
    rows = database.rows(query, account=holding[0], asset=holding[1])
    signs = {"in": 1, "out": -1}
    return [Line(row["counterparty"], signs[row["direction"]] * row["amount"], row["memo_text"] or "", row["reference"]) for row in rows]


def of_explorer(books: Books, holding: Holding) -> list[Line]:
    start = books.net.call("header", height=books.first_height)["header"]["timestamp_ms"]
    lines = []
    for row in all_rows(books.net, f"accounts/{holding[0]}/statement?asset={holding[1]}&from={start}&print=true", "Counterparty"):
        if amount := row["Credit"].units() - row["Debit"].units():
            # The actions follow the memo and the reference.
            found = MEMO_CELL.match(row["Memo"].text.strip())
            assert found
            lines.append(Line(row["Counterparty"].last_id(), amount, found[1], found[2]))
    return lines
