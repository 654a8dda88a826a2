#!/usr/bin/env python3
"""Compares the connections of `quorate index` with those of `psql`.

    tests/books/index_connections.py PROGRAM

For every sslmode, kind of certificate and source of the settings, the indexer must connect where psql does, with the same
encryption, and nowhere else. Where it differs on purpose, the test states the error that it must give. The server's log
shows who has logged in. The test needs OpenSSL and PostgreSQL (Debian: apt-get install openssl postgresql).
"""

import contextlib
import itertools
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import quote, urlencode

from databases import PASSWORD, Server, postgres_server
from devnet import ENVIRONMENT, FIRST_PORT, Devnet, free_ports, run, started, until

Settings = dict[str, str]

MODES = ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"]
SOURCES = ["URL", "key=value", "variables"]
#: The variables whose names are not PG and the keyword without its underscores.
VARIABLES = {"dbname": "PGDATABASE", "application_name": "PGAPPNAME", "connect_timeout": "PGCONNECT_TIMEOUT"}
#: Logins to this database fail after the authentication, so that an attempt takes little time.
MISSING = "missing"

#: Creates NAME.crt and NAME.key. As in PostgreSQL's manual, a certificate without extensions has version 1 before OpenSSL 3.2.
CERTIFICATES = """
ec='-newkey ec -pkeyopt ec_paramgen_curve:P-256'
openssl genrsa -out rsa.key 2048
self() { name=$1 subject=$2; shift 2; openssl req -new -x509 -days 2 -nodes -subj /CN=$subject -keyout $name.key -out $name.crt "$@"; }
signed() {
    name=$1 subject=$2 issuer=$3 extensions=$4 key=${5:-$ec}
    printf "$extensions" > extensions
    openssl req -new -nodes -subj /CN=$subject -keyout $name.key -out request $key
    openssl x509 -req -in request -days ${6:-2} -CA $issuer.crt -CAkey $issuer.key -out $name.crt ${extensions:+-extfile extensions}
}
self root root -key rsa.key
self stranger root $ec
self self-signed localhost -key rsa.key
signed intermediate intermediate root basicConstraints=critical,CA:TRUE
signed version-1 localhost root '' '-key rsa.key'
host=subjectAltName=DNS:localhost
signed common-name localhost root basicConstraints=CA:FALSE
signed chain localhost intermediate $host
signed incomplete-chain localhost intermediate $host
signed alternative-name other root $host
signed other-host localhost root subjectAltName=DNS:other
signed expired localhost root $host "$ec" -1
signed signed-by-a-server localhost alternative-name $host
signed p-521 localhost root $host '-newkey ec -pkeyopt ec_paramgen_curve:P-521'
signed rsa-pss localhost root $host '-newkey rsa-pss'
signed client indexer root ''
cat intermediate.crt >> chain.crt
cat alternative-name.crt >> signed-by-a-server.crt
chmod 600 *.key
"""
KINDS = ["self-signed", "version-1", "common-name", "p-521", "chain", "incomplete-chain", "alternative-name", "other-host", "expired", "signed-by-a-server"]


class Bench:
    """A PostgreSQL server, and the two clients that connect to it."""

    def __init__(self, net: Devnet, server: Server, home: Path) -> None:
        self.net, self.server, self.home = net, server, home
        self.log = server.directory / "log"
        self.counts: Counter[str] = Counter()
        self.base = {"host": "localhost", "port": str(server.port), "user": "indexer", "password": PASSWORD, "dbname": MISSING}

    def serve(self, kind: str | None, rule: str = "host all all 127.0.0.1/32 trust") -> None:
        """Restarts the server with a certificate or without TLS, and with these lines in pg_hba.conf."""
        self.server.process.send_signal(signal.SIGINT)
        self.server.process.wait(60)
        data = self.server.directory / "data"
        (data / "pg_hba.conf").write_text(rule + "\n")
        self.server.settings = ["log_connections=on", "fsync=off", f"unix_socket_directories={self.server.directory}"]
        if kind:
            for name, source in (("server.crt", f"{kind}.crt"), ("server.key", f"{kind}.key"), ("root.crt", "root.crt")):
                shutil.copy(self.home / source, data / name)
                shutil.chown(data / name, data.owner())
            self.server.settings += ["ssl=on", "ssl_ca_file=root.crt"]
        self.server.start()

    def arguments(self, settings: Settings, source: str) -> tuple[str, Settings]:
        """Returns the connection string and the environment that pass the settings in one way."""
        environment = {**ENVIRONMENT, "HOME": str(self.home)}
        if source == "variables":
            variables = {VARIABLES.get(key, "PG" + key.replace("_", "").upper()): value for key, value in settings.items()}
            return "postgres://", environment | variables
        if source == "key=value":
            return " ".join(f"{key}='{value}'" for key, value in settings.items()), environment
        rest = dict(settings)
        user, password, host, port, name = (quote(rest.pop(key), safe=",") for key in ("user", "password", "host", "port", "dbname"))
        return f"postgres://{user}:{password}@{host}:{port}/{name}?{urlencode(rest, quote_via=quote)}", environment

    def indexer(self, location: str) -> list[str]:
        """Returns the command that runs the indexer."""
        return [str(self.net.program), "index", "--rpc", self.net.url, "--database", location]

    def attempt(self, command: list[str], environment: Settings) -> tuple[str | None, str]:
        """Runs a client. Returns the protocol of its first login, or `None` if it has not logged in, and its error."""
        start = self.log.stat().st_size
        done = run(*command, check=False, env=environment, cwd=self.home, timeout=120)
        assert PASSWORD not in done.stdout + done.stderr, done.stderr
        login = re.search(r"connection authorized: .*?(?:protocol=(TLSv[\d.]+).*)?$", self.log.read_bytes()[start:].decode(), re.MULTILINE)
        return login and (login[1] or "plain text"), done.stderr

    def compare(self, changes: Settings, refusal: str = "", sources: list[str] = SOURCES) -> str | None:
        """Checks that the indexer logs in as psql does, or else fails with `refusal`. Returns psql's protocol."""
        settings = self.base | changes
        location, environment = self.arguments(settings, sources[0])
        expected, complaint = self.attempt([str(self.server.programs / "psql"), "-Xw", location, "-c", ""], environment)
        if expected == "plain text" and "certificate verify failed" in complaint:
            refusal = "certificate was rejected"
        for source in sources:
            location, environment = self.arguments(settings, source)
            found, error = self.attempt([*self.indexer(location), "--exit-when-caught-up"], environment)
            context = f"{changes} as {source}\npsql: {expected}, {complaint}\nindexer: {found}, {error}"
            assert (found is None and refusal in error) if refusal else found == expected, context
            self.counts["refused by name" if refusal else found or "rejected by both"] += 1
        return expected

    def indexer_protocol(self, changes: Settings) -> str | None:
        """Returns the protocol with which the indexer logs in, for settings that psql rejects."""
        location, environment = self.arguments(self.base | changes, "URL")
        return self.attempt([*self.indexer(location), "--exit-when-caught-up"], environment)[0]


def check_own_certificate(bench: Bench, kind: str) -> None:
    """Checks that the server's own certificate is trusted as it is, whatever is wrong with it."""
    for version in ("TLSv1.2", "TLSv1.3"):
        settings = {"sslmode": "verify-full", "sslrootcert": f"{kind}.crt", "ssl_max_protocol_version": version}
        if (kind, version) == ("p-521", "TLSv1.2"):
            # In TLS 1.2, the server needs its key's curve among the client's groups, and rustls does not offer P-521.
            bench.compare(settings, "HandshakeFailure")
        else:
            assert bench.indexer_protocol(settings) == version, kind


def check_certificates(bench: Bench) -> None:
    """Tries every mode with every certificate, and with the right root certificate, a wrong one and none."""
    for kind in [None, *KINDS]:
        bench.serve(kind)
        root = "self-signed.crt" if kind == "self-signed" else "root.crt"
        is_version_1 = kind and "Version: 1 " in run("openssl", "x509", "-text", "-in", bench.home / f"{kind}.crt").stdout
        for mode in MODES:
            # Only psql accepts an authority's signature on version 1, and a host in the common name.
            refusal = ""
            if is_version_1 and mode not in ("disable", "allow"):
                refusal = "X.509 version 1"
            elif kind in ("version-1", "common-name") and mode == "verify-full":
                refusal = "subjectAltName"
            protocol = bench.compare({"sslmode": mode, "sslrootcert": root}, refusal)
            if mode == "verify-full":
                assert (protocol is not None) == (kind in ("self-signed", "version-1", "common-name", "p-521", "chain", "alternative-name")), kind
            bench.compare({"sslmode": mode, "sslrootcert": "stranger.crt"}, sources=["variables"])
            bench.compare({"sslmode": mode}, sources=["URL"])
        if kind:
            check_own_certificate(bench, kind)
    bench.serve("chain")
    assert bench.indexer_protocol({"sslmode": "verify-ca", "sslrootcert": "intermediate.crt"})
    assert not bench.compare({"sslmode": "verify-full", "sslrootcert": "root.crt", "host": "127.0.0.1"})
    for version in ("TLSv1.2", "TLSv1.3"):
        assert bench.compare({"sslmode": "verify-full", "sslrootcert": "root.crt", "ssl_max_protocol_version": version}) == version
    bench.serve("rsa-pss")
    for mode in ("prefer", "require"):
        assert bench.compare({"sslmode": mode}, "Only these are supported")


def check_server_rules(bench: Bench) -> None:
    """Tries every mode with servers that demand or forbid TLS, and with client certificates."""
    for kind in ("hostssl", "hostnossl"):
        bench.serve("alternative-name", f"{kind} all all 127.0.0.1/32 trust\nlocal all all trust")
        for mode, root in itertools.product(MODES, ("root.crt", "stranger.crt")):
            bench.compare({"sslmode": mode, "sslrootcert": root}, sources=["URL"])
    assert bench.compare({"sslmode": "verify-full", "host": str(bench.server.directory)}) == "plain text"
    bench.serve("alternative-name", "hostssl all all 127.0.0.1/32 cert")
    assert bench.compare({"sslcert": "client.crt", "sslkey": "client.key"})
    assert not bench.compare({})
    with default_files(bench.home, {"postgresql.crt": "client.crt", "postgresql.key": "client.key", "root.crt": "root.crt"}):
        assert bench.compare({"sslmode": "verify-full"})


@contextlib.contextmanager
def default_files(home: Path, files: dict[str, str]) -> Iterator[None]:
    """Copies files into ~/.postgresql for the duration of a `with` block."""
    directory = home / ".postgresql"
    directory.mkdir()
    for name, source in files.items():
        shutil.copy(home / source, directory / name)
    yield
    shutil.rmtree(directory)


def check_other_settings(bench: Bench, closed_port: int) -> None:
    """Tries passwords, lists of hosts, and the settings that the indexer refuses."""
    bench.serve("alternative-name", "host all all 127.0.0.1/32 scram-sha-256")
    assert bench.compare({"channel_binding": "require", "gssencmode": "disable", "client_encoding": "LATIN1", "sslsni": "0"})
    assert not bench.compare({"channel_binding": "require", "sslmode": "disable"})
    assert not bench.compare({"password": PASSWORD + "-not"})
    assert bench.compare({"hostaddr": "127.0.0.1", "sslmode": "verify-full", "sslrootcert": "root.crt"})
    assert bench.compare({"host": "localhost,localhost", "port": f"{closed_port},{bench.server.port}"}, sources=SOURCES[1:])
    passwords = bench.home / ".pgpass"
    passwords.write_text(f"other:*:*:*:wrong\nlocalhost:{bench.server.port}:*:indexer:{PASSWORD}\n")
    for permissions in (0o644, 0o600):
        passwords.chmod(permissions)
        assert bool(bench.compare({"password": ""})) == (permissions == 0o600)
    passwords.rename(bench.home / "passwords")
    assert bench.compare({"password": "", "passfile": "passwords"})
    (bench.home / ".pg_service.conf").write_text("[books]\n")
    assert bench.compare({"service": "books"}, "service")
    assert bench.compare({"sslmode": "require", "sslrootcert": "absent.crt"}, "sslrootcert")
    bench.compare({"sslmode": "verify-ca", "sslrootcert": "root.crt", "sslcrl": "root.crt"}, "revocation lists")
    bench.compare({"gssencmode": "require"}, "gssencmode")
    with default_files(bench.home, {"root.crt": "stranger.crt"}):
        assert not bench.compare({"sslmode": "require"})


def check_silent_servers(bench: Bench, port: int) -> None:
    """Checks connect_timeout and SIGTERM with a server that accepts connections and never responds."""
    with socket.create_server(("127.0.0.1", port)) as silent:
        silent.settimeout(120)
        location, environment = bench.arguments(bench.base | {"port": str(port), "connect_timeout": "0"}, "URL")
        with running(bench.indexer(location), environment) as process, silent.accept()[0]:
            process.terminate()
            assert "was stopped while it waited" in process.communicate(timeout=120)[1] and process.returncode == 1
        bench.compare({"port": str(port), "connect_timeout": "2"}, "within 2 s (connect_timeout)", ["variables"])
        hosts = {"host": "localhost,localhost", "port": f"{port},{bench.server.port}", "connect_timeout": "5"}
        assert bench.compare(hosts, sources=["key=value"])


def check_a_whole_session(bench: Bench) -> None:
    """Indexes over verified TLS with options, and sends SIGTERM while the server does not answer a statement."""
    database = bench.server.create("books")
    database.execute("CREATE SCHEMA ledger")
    options = {"dbname": "books", "options": "-c search_path=ledger", "application_name": "reports", "target_session_attrs": "primary"}
    location, environment = bench.arguments(bench.base | options | {"sslmode": "verify-full", "sslrootcert": f"{bench.home}/root.crt"}, "variables")
    run(*bench.indexer(location), "--exit-when-caught-up", env=environment)
    database.execute("BEGIN; LOCK TABLE ledger.chain")
    with running(bench.indexer(location), environment) as process:
        waiting = "SELECT pid FROM pg_stat_activity WHERE application_name = 'reports' AND wait_event_type = 'Lock'"
        observer = bench.server.connect("books")
        until("the indexer waits for the lock", lambda: observer.rows(waiting))
        process.terminate()
        assert "was stopped while it waited" in process.communicate(timeout=120)[1]


@contextlib.contextmanager
def running(command: list[str], environment: Settings) -> Iterator[subprocess.Popen[str]]:
    """Runs a process for the duration of a `with` block."""
    with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


def main() -> None:
    if len(sys.argv) != 2:
        raise SystemExit(__doc__)
    with contextlib.ExitStack() as stack:
        home = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        run("sh", "-ec", CERTIFICATES, cwd=home)
        net = stack.enter_context(started(Path(sys.argv[1]).resolve(), home / "net", 1, free_ports(FIRST_PORT, 2)))
        bench = Bench(net, stack.enter_context(postgres_server(free_ports(FIRST_PORT + 10, 1))), home)
        check_certificates(bench)
        check_server_rules(bench)
        check_other_settings(bench, free_ports(FIRST_PORT + 20, 1))
        check_silent_servers(bench, free_ports(FIRST_PORT + 20, 1))
        check_a_whole_session(bench)
        print("the indexer agrees with psql: " + ", ".join(f"{count} {what}" for what, count in bench.counts.items()))


if __name__ == "__main__":
    main()
