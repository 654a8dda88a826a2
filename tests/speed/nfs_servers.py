"""The NFS servers that andrew.py compares: the relay of a shared folder on four validators, and NFS-Ganesha."""

import json
from collections.abc import Sequence
from pathlib import Path
from typing import Protocol
from urllib.parse import urlsplit

from nfs_client import Export
from processes import Http, Sandbox, output_of, require_free_ports, until
from quorate_devnet import MeasuredDevnet

VALIDATORS, QUORUM = 4, 3

#: Everything that is not needed to run on loopback without privileged ports or other daemons has its default value.
GANESHA_CONFIG = """
NFS_CORE_PARAM {{
    Bind_addr = 127.0.0.1; NFS_Port = {export.nfs_port}; MNT_Port = {export.mount_port};
    Protocols = 3; Enable_UDP = false; Enable_NLM = false; Enable_RQUOTA = false;
}}
NFSv4 {{ Graceless = true; RecoveryRoot = "{home}"; }}
NFS_KRB5 {{ Active_krb5 = false; }}
EXPORT {{
    Export_Id = 1; Path = "{export.path}"; Protocols = 3; Transports = TCP; SecType = sys;
    CLIENT {{ Clients = 127.0.0.1; Access_Type = RW; Squash = No_Root_Squash; }}
    FSAL {{ Name = VFS; }}
}}
"""


class Server(Protocol):
    """A running NFS server."""

    name: str
    #: The processes that store the data.
    pids: list[int]
    #: How many of those processes must sync before the server may acknowledge a change.
    syncers_min: int

    @property
    def export(self) -> Export:
        """The export for the next mount."""

    def counters(self) -> dict[str, int]:
        """Returns the running totals that only this kind of server has."""

    def independent_export(self) -> Export:
        """Returns an export of the same files, from another process than the one that wrote them if there can be one."""


class Relay:
    """`quorate files serve` on a new devnet, without the history that a node has off by default. It uses twelve ports from `port`."""

    name = "Quorate"
    syncers_min = QUORUM

    def __init__(self, sandbox: Sandbox, program: Path, port: int, flags: Sequence[str]) -> None:
        self.sandbox, self.program = sandbox, program
        self.port = port + 2 * VALIDATORS
        require_free_ports(range(self.port, self.port + 4))
        self.devnet = MeasuredDevnet(sandbox, program, program, port, VALIDATORS, {"history": False})
        self.pids = self.devnet.pids
        self.genesis = ["--genesis", self.devnet.directory / "genesis.json"]
        options = ["--key", self.devnet.key, "--rpc", ",".join(self.devnet.urls)]
        self.folder = json.loads(output_of(program, "files", "init", "--public", "--json", *self.genesis, *options))["folder"]
        self.wait_for_all_validators()
        self.serve("relay", self.port, *options, *flags)

    @property
    def export(self) -> Export:
        """The export for the next mount."""
        return self.next_export("relay", self.port)

    def next_export(self, name: str, port: int) -> Export:
        """Returns an export with the path that a relay has printed last, because each path works once."""
        return Export(json.loads(self.sandbox.read(f"{name}.out").splitlines()[-1])["nfs_path"], port, port)

    def serve(self, name: str, port: int, *options: object) -> None:
        """Starts a relay that serves NFS on a port, and WebDAV on the next one."""
        addresses = ["--nfs", f"127.0.0.1:{port}", "--listen", f"127.0.0.1:{port + 1}"]
        command = [self.program, "files", "serve", "--json", "--password-file", self.sandbox.password_file(), "--folder", self.folder]
        process = self.sandbox.spawn(name, [*command, *self.genesis, *addresses, *options])
        self.sandbox.wait_for_text(process, f"{name}.out", "\n")

    def wait_for_all_validators(self) -> None:
        """Waits until every validator has committed the blocks that the first one has."""
        line = f"\nquorate_height {int(self.devnet.metric('height'))}\n".encode()
        nodes = [Http(urlsplit(url).port or 0) for url in self.devnet.urls]
        until("all validators have the same height", lambda: all(line in node.send("GET", "/metrics")[1] for node in nodes))

    def counters(self) -> dict[str, int]:
        """Returns the numbers of committed transactions and blocks."""
        return {"transactions": self.devnet.committed(), "blocks": int(self.devnet.metric("height"))}

    def independent_export(self) -> Export:
        """Starts a second relay, whose cache is empty and which reads from the last validator only."""
        self.wait_for_all_validators()
        self.serve("reader", self.port + 2, "--rpc", self.devnet.urls[-1])
        return self.next_export("reader", self.port + 2)


class Ganesha:
    """NFS-Ganesha on a new local directory. It uses two ports from `port`. `syncs_names` adds a sync to CREATE and MKDIR."""

    name = "Ganesha"
    syncers_min = 1

    def __init__(self, sandbox: Sandbox, port: int, syncs_names: bool) -> None:
        home = sandbox.directory / "ganesha"
        self.export = Export(str(home.resolve() / "export"), port, port + 1)
        require_free_ports([port, port + 1])
        Path(self.export.path).mkdir(parents=True)
        (home / "ganesha.conf").write_text(GANESHA_CONFIG.format(export=self.export, home=home))
        source = Path(__file__).with_name("ganesha_preload.c")
        output_of("gcc", "-O2", "-shared", "-fPIC", *(["-DSYNC_NAMES"] if syncs_names else []), source, "-o", home / "preload.so")
        # The D-Bus address does not exist, so that this server cannot take the name of another Ganesha on the system bus.
        environment = [f"LD_PRELOAD={home}/preload.so", f"DBUS_SYSTEM_BUS_ADDRESS=unix:path={home}/no-bus"]
        command = ["ganesha.nfsd", "-F", "-f", home / "ganesha.conf", "-p", home / "pid", "-L", "STDERR"]
        process = sandbox.spawn(home.name, ["env", *environment, *command])
        sandbox.wait_for_text(process, f"{home.name}.log", "NFS SERVER INITIALIZED")
        self.pids = [process.pid]

    def counters(self) -> dict[str, int]:
        """Returns no totals, because Ganesha has no transactions or blocks."""
        return {}

    def independent_export(self) -> Export:
        """Returns the only export. Ganesha caches no file data."""
        return self.export
