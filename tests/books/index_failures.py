"""Checks how `quorate index` handles wrong chains, false blocks, pruned nodes, other schemas and unusable databases."""

import contextlib
import json
import shutil
import subprocess
import threading
from collections.abc import Callable, Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from databases import PASSWORD, Database, Server, Sqlite
from devnet import ENVIRONMENT, Devnet, free_ports, post, started, until
from kills import Indexer, indexed_height


def index(net: Devnet, location: str, *options: object) -> subprocess.CompletedProcess[str]:
    """Runs the indexer until it has caught up or fails."""
    return net.cli("index", "--database", location, "--exit-when-caught-up", *options, check=False)


def succeeds(done: subprocess.CompletedProcess[str]) -> None:
    assert done.returncode == 0, done.stderr


def fails(done: subprocess.CompletedProcess[str], *texts: str) -> None:
    assert done.returncode == 1 and all(text in done.stderr for text in texts), f"expected {texts}:\n{done.stderr}"
    assert PASSWORD not in done.stdout + done.stderr, done.stderr


@contextlib.contextmanager
def altering(net: Devnet, port: int, method: str, height: int | None, alter: Callable[[Any], None]) -> Iterator[str]:
    """Runs a proxy for the devnet that alters the response for one method and height, and yields its URL."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            request = json.loads(self.rfile.read(int(self.headers["content-length"])))
            response = post(net.url, request)
            if request["method"] == method and request["params"].get("height") == height:
                alter(response["result"])
            body = json.dumps(response).encode()
            self.send_response(200)
            self.send_header("content-length", str(len(body)))
            self.end_headers()
            with contextlib.suppress(ConnectionError):
                self.wfile.write(body)

        def log_message(self, *_: Any) -> None:
            pass

    with ThreadingHTTPServer(("127.0.0.1", free_ports(port, 1)), Handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.02]).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


def check_false_blocks(net: Devnet, database: Database, port: int) -> None:
    """Checks that the indexer stops before a block with a changed transaction, receipt or signature."""

    def flipped(text: str) -> str:
        return text[:-3] + ("1" if text[-3] == "0" else "0") + text[-2:]

    def content(result: Any) -> None:
        (items,) = (value for value in result["proof"]["content"].values() if isinstance(value, list))
        items[0] = flipped(items[0])

    def signature(result: Any) -> None:
        for signed in result["proof"]["block"]["commit"]["signatures"]:
            signed["signature"] = flipped(signed["signature"])

    cases = [("block", content, []), ("block_results", content, []), ("block", signature, ["--genesis", net.genesis])]
    for height, (method, alter, options) in enumerate(cases, 2):
        with altering(net, port, method, height, alter) as url:
            fails(index(net, database.location, "--rpc", url, *options), f"cannot verify block {height}")
        assert indexed_height(database) == height - 1


POSTINGS_OF_VERSION_2 = (Path(__file__).parents[2] / "node/apps/index/migrations/0002_postings.sql").read_text()
UNDO_VERSION_6 = (
    f"DROP VIEW postings; {POSTINGS_OF_VERSION_2} DROP INDEX movements_by_reference; ALTER TABLE movements DROP COLUMN reference; "
    "DELETE FROM quorate_migrations WHERE version = 7; DROP VIEW account_names; "
    "DROP INDEX accounts_by_display_address; ALTER TABLE accounts DROP COLUMN display_address; "
    "ALTER TABLE data_entries DROP COLUMN display_name; DELETE FROM quorate_migrations WHERE version = 6"
)
UNDO_VERSION_5 = (
    f"{UNDO_VERSION_6}; "
    "DROP TABLE actions; DROP TABLE holds; DROP TABLE ethereum_addresses; DELETE FROM quorate_migrations WHERE version = 5"
)
UNDO_VERSION_3 = (
    f"{UNDO_VERSION_5}; "
    "DROP TABLE collections; DROP TABLE private_records; DELETE FROM quorate_migrations WHERE version = 4; "
    "DROP INDEX transactions_by_ethereum_hash; ALTER TABLE transactions DROP COLUMN ethereum_hash; "
    "ALTER TABLE accounts DROP COLUMN is_deployer; ALTER TABLE chain DROP COLUMN is_open; DELETE FROM quorate_migrations WHERE version = 3"
)


def check_migrated_parameter(net: Devnet, database: Database) -> None:
    """Checks that the migration to schema version 3 finds the parameter `open` in a complete index. It loses other columns."""
    database.execute(UNDO_VERSION_3)
    database.execute("CREATE TABLE notes (movement BIGINT REFERENCES movements (id) ON DELETE CASCADE)")
    fails(index(net, database.location), "a foreign key of notes")
    database.execute("DROP TABLE notes")
    succeeds(index(net, database.location))
    assert database.rows("SELECT is_open FROM chain") == [{"is_open": True}]


def check_schemas(net: Devnet, database: Database) -> None:
    """Checks that an old schema is migrated, and that a newer schema and a changed table are rejected."""
    database.execute(f"{UNDO_VERSION_3}; DROP VIEW postings; DELETE FROM quorate_migrations WHERE version = 2")
    # The indexer migrates the schema before it compares the chains.
    database.execute(f"UPDATE chain SET id = '{'0' * 64}'")
    fails(index(net, database.location), "belongs to chain")
    database.execute(f"UPDATE chain SET id = '{net.call('status')['chain_id']}'")
    database.execute("ALTER TABLE balances RENAME TO kept; CREATE TABLE balances AS SELECT * FROM kept WHERE 1 = 0")
    fails(index(net, database.location), "the index is inconsistent")
    database.execute("DROP TABLE balances; ALTER TABLE kept RENAME TO balances; INSERT INTO quorate_migrations VALUES (999)")
    fails(index(net, database.location), "has schema version 999")
    database.execute("DELETE FROM quorate_migrations WHERE version = 999")
    # This chain began with contracts, which the chain of an older schema cannot have done.
    database.execute("UPDATE chain SET is_open = TRUE")
    assert database.rows("SELECT line FROM postings")


def check_unusable_databases(net: Devnet, directory: Path, server: Server, port: int) -> None:
    """Checks the errors for databases that cannot be opened."""
    fails(index(net, str(directory / "missing/index.sqlite")), "Check that its directory exists")
    fails(index(net, str(net.genesis)), "not a database")
    closed = free_ports(port, 1)
    fails(index(net, f"postgres://indexer:{PASSWORD}@127.0.0.1:{closed}/books"), "Check that the server is running")
    fails(index(net, str(directory / "unused.sqlite"), "--rpc", f"http://127.0.0.1:{closed}"), f"127.0.0.1:{closed}")
    assert not (directory / "unused.sqlite").exists()
    missing = server.connect("missing").location
    fails(index(net, missing), "createdb")
    fails(index(net, missing.replace(PASSWORD, PASSWORD + "-not")), "Check the user, the password")
    fails(index(net, missing.replace(f":{PASSWORD}", "")), "Set PGPASSWORD")
    fails(index(net, missing + "?sslmode=require"), "TLS")
    fails(index(net, server.create("latin", "ENCODING LATIN1 TEMPLATE template0").location), "its encoding is LATIN1")


def check_removed_files(net: Devnet, directory: Path, other: Path) -> None:
    """Checks that a running indexer fails if its SQLite files are deleted or replaced, and that it can start again."""
    file, copy = directory / "removed.sqlite", directory / "copy.sqlite"
    database = Sqlite(file)
    shutil.copy(other, copy)
    for change in (file.unlink, lambda: copy.replace(file), Path(f"{file}-wal").unlink):
        indexer = Indexer(net, database, directory / "removed.log")
        try:
            indexer.wait_for(net.height())
            change()
            assert indexer.process.wait(60) == 1 and "was deleted, moved or replaced" in indexer.log.read_text()
        finally:
            indexer.kill()
        succeeds(index(net, database.location))
        assert database.rows("PRAGMA integrity_check") == [{"integrity_check": "ok"}]
        assert indexed_height(database) == net.height()
        for suffix in ("", "-wal", "-shm"):
            Path(f"{file}{suffix}").unlink(missing_ok=True)


def check_other_chain(net: Devnet, databases: list[Database], directory: Path, port: int) -> Devnet:
    """Checks the errors for a second chain's node and genesis document. Returns that chain's stopped devnet."""
    with started(net.program, directory / "other", 1, free_ports(port, 2)) as other:
        for database in databases:
            fails(index(other, database.location), "the database belongs to chain")
        fails(index(net, databases[0].location, "--genesis", other.genesis), "the genesis document belongs to chain")
    return other


def check_pruned_node(stopped: Devnet, directory: Path) -> None:
    """Makes a node prune, which takes more than 64 MiB of blocks, and checks the error for its missing blocks."""
    command = [stopped.program, "node", "--home", stopped.directory / "validator-0", "--retain-blocks", 2, "--base-distance-bytes", 4_000_000]
    with (directory / "pruning.log").open("w") as log:
        node = subprocess.Popen(list(map(str, command)), stdout=log, stderr=log, env=ENVIRONMENT)
    try:
        until("the node responds", lambda: stopped.cli("query", "live", check=False).returncode == 0)
        load = ["--mix", "data", "--payload", 16384, "--accounts", 100, "--rate", 300, "--duration", 4]

        def has_pruned() -> bool:
            stopped.cli("bench", "--rpc", stopped.url, "--key", stopped.directory / "accounts/demo-1.json", *load, check=False)
            return bool(stopped.call("sync")["first_block"] > 1)

        until("the node has pruned", has_pruned, 300)
        fails(index(stopped, str(directory / "pruned.sqlite")), "needs block 1 next", "archive node")
    finally:
        node.terminate()
        node.wait(60)


def check_failures(net: Devnet, directory: Path, server: Server, port: int) -> list[Database]:
    """Runs the checks. Returns the databases that they used, caught up."""
    databases: list[Database] = [Sqlite(directory / "failures.sqlite"), server.create("failures")]
    for database in databases:
        check_false_blocks(net, database, port)
        with altering(net, port, "sync", None, lambda result: result.update(first_block=6)) as url:
            fails(index(net, database.location, "--rpc", url), "needs block 4 next", "archive node")
        check_schemas(net, database)
        succeeds(index(net, database.location))
        assert database.rows("SELECT verified_height FROM chain") == [{"verified_height": 3}]
    check_removed_files(net, directory, directory / "failures.sqlite")
    check_unusable_databases(net, directory, server, port)
    other = check_other_chain(net, databases, directory, port)
    check_pruned_node(other, directory)
    return databases
