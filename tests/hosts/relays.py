#!/usr/bin/env python3
"""Three of four validators are behind address translation and can only dial out. Two observers relay for them.

  relays.py PROGRAM

The chain must survive the loss of each validator together with each relay. It needs root, and exits with 77 without it."""

import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from shell import run

VALIDATORS = ["v0", "v1", "v2", "v3"]
RELAYS = ["relay-a", "relay-b"]
TRANSLATED = VALIDATORS[1:]
#: The address of each node, or of its router, on the network that they share.
PUBLIC = {node: f"10.214.0.{index + 1}" for index, node in enumerate(VALIDATORS + RELAYS)}
PATIENCE_SECONDS = 120


def until(what: str, holds: Callable[[], bool]) -> None:
    began = time.monotonic()
    while not holds():
        if time.monotonic() > began + PATIENCE_SECONDS:
            sys.exit(f"FAILED: {what}")
        time.sleep(0.3)
    print(f"timing: {what} after {time.monotonic() - began:.1f} s", flush=True)


def space(name: str) -> str:
    return f"quorate-{os.getpid()}-{name}"


def ip(name: str, line: str) -> None:
    run("ip", "-n", space(name), *line.split())


def inside(name: str) -> list[str]:
    return ["ip", "netns", "exec", space(name)]


class Network:
    """The nodes, each in a network namespace. Nothing is connected to this machine's own network."""

    def __init__(self, program: str, folder: Path) -> None:
        self.program, self.folder = program, folder
        self.spaces: list[str] = []
        self.running: dict[str, subprocess.Popen[bytes]] = {}
        self.relay_options: list[str] = []
        self.payee = ""

    def add_space(self, name: str) -> None:
        run("ip", "netns", "add", space(name))
        self.spaces.append(name)
        ip(name, "link set lo up")

    def wire(self) -> None:
        self.add_space("switch")
        ip("switch", "link add name switch up type bridge")
        for node, address in PUBLIC.items():
            edge = f"router-{node}" if node in TRANSLATED else node
            self.add_space(edge)
            ip("switch", f"link add name {node} up master switch type veth peer name outside netns {space(edge)}")
            ip(edge, f"address add {address}/24 dev outside")
            ip(edge, "link set outside up")
            if node in TRANSLATED:
                self.put_behind(node, edge)

    def put_behind(self, node: str, router: str) -> None:
        """Gives the node the same private address as the others, behind a router that drops what nobody asked for."""
        self.add_space(node)
        ip(router, f"link add name inside up type veth peer name eth0 netns {space(node)}")
        ip(router, "address add 192.168.0.1/24 dev inside")
        ip(node, "address add 192.168.0.2/24 dev eth0")
        ip(node, "link set eth0 up")
        ip(node, "route add default via 192.168.0.1")
        run(*inside(router), "sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward")
        for rule in (
            "-t nat -A POSTROUTING -o outside -j MASQUERADE",
            "-A FORWARD -i outside -m conntrack ! --ctstate ESTABLISHED,RELATED -j DROP",
            "-A INPUT -i outside -j DROP",
        ):
            run(*inside(router), "iptables", *rule.split())

    def create_chain(self) -> None:
        for node in VALIDATORS:
            # One validator declares that it accepts no connections, and two leave that to their routers.
            address = "dial-out.invalid:1" if node == "v3" else f"{PUBLIC[node]}:26601"
            run(self.program, "keys", "new", "--home", self.path(node), "--name", node, "--address", address)
        for node in RELAYS:
            created = run(self.program, "keys", "new", "--home", self.path(node), "--observer", "--json")
            self.relay_options += ["--peer", f"{json.loads(created)['network']}@{PUBLIC[node]}:26601"]
        payer, self.payee = (
            json.loads(run(self.program, "keys", "account", "--out", self.path(file), "--json"))["address"]
            for file in ("payer.json", "payee.json")
        )
        accounts = ["--account", f"{payer}=1000000,admin", "--account", f"{self.payee}=1"]
        cards = [self.path(f"{node}/card.json") for node in VALIDATORS]
        genesis = self.path("genesis.json")
        run(self.program, "genesis", "merge", *cards, *accounts, "--out", genesis)
        for node in PUBLIC:
            shutil.copy(genesis, self.path(node))

    def path(self, name: str) -> str:
        return str(self.folder / name)

    def start(self, node: str, *options: str) -> None:
        command = [*inside(node), self.program, "node", "--home", self.path(node), "--disk-reserve-bytes", "0", *options]
        command += self.relay_options if node in VALIDATORS else []
        with Path(self.path(f"{node}.log")).open("ab") as log:
            self.running[node] = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def kill(self, node: str) -> None:
        process = self.running.pop(node)
        process.kill()
        process.wait()

    def ask(self, node: str, *arguments: str) -> dict[str, Any]:
        """Runs a command on a node's host. The result is empty if the command fails, unless it is the report of `why`."""
        command = [*inside(node), self.program, *arguments, "--rpc", "http://127.0.0.1:26600", "--json"]
        try:
            done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, timeout=30, check=False)
        except subprocess.TimeoutExpired:
            return {}
        return json.loads(done.stdout) if done.returncode == 0 or (arguments[0] == "why" and done.stdout) else {}

    def commits(self, node: str) -> bool:
        payment = ["--key", self.path("payer.json"), "--to", self.payee, "--amount", "1", "--idempotency-key", str(time.time_ns())]
        return bool(self.ask(node, "tx", "transfer", *payment))

    def reports(self, node: str, status: str, tolerated_failures: int | None) -> bool:
        health = self.ask(node, "why")
        return (health.get("status"), health.get("tolerated_failures")) == (status, tolerated_failures)

    def passes_quorum_probe(self, node: str) -> bool:
        script = "import http.client as h; c = h.HTTPConnection('127.0.0.1:26600'); c.request('GET', '/readyz?quorum=true')"
        status: str = run(*inside(node), sys.executable, "-c", f"{script}; print(c.getresponse().status)")
        return status == "200"

    def is_whole(self) -> bool:
        """Whether all validators vote, and each translated one has three direct links and two relayed ones."""
        relayed = (
            sorted(link.get("relay") is not None for link in self.ask(node, "why", "--links").get("links", []))
            for node in TRANSLATED
        )
        return (
            all(links == [False, False, False, True, True] for links in relayed)
            # A validator that has missed proposals needs a new block to show that it votes again.
            and self.commits("v1")
            and all(self.reports(node, "ok", 1) for node in VALIDATORS)
        )

    def remove(self) -> None:
        for node in list(self.running):
            self.kill(node)
        for name in self.spaces:
            run("ip", "netns", "delete", space(name), check=False)


def lose_together(network: Network, validator: str, relay: str) -> None:
    """The first relay is killed. The second loses its cable, so that its connections fall silent."""
    network.kill(validator)
    if relay == RELAYS[0]:
        network.kill(relay)
    else:
        ip("switch", f"link set {relay} down")
    survivor = next(node for node in TRANSLATED if node != validator)
    until(f"a payment commits without {validator} and {relay}", lambda: network.commits(survivor))
    network.start(validator)
    if relay == RELAYS[0]:
        network.start(relay)
    else:
        ip("switch", f"link set {relay} up")
    until("the network is whole again", network.is_whole)


def check(network: Network) -> None:
    network.wire()
    network.create_chain()
    for node in PUBLIC:
        network.start(node)
    until("all validators are connected", network.is_whole)
    for validator in VALIDATORS:
        for relay in RELAYS:
            lose_together(network, validator, relay)
    for relay in RELAYS:
        network.kill(relay)
    until("a payment commits with v0 as the only relay", lambda: network.commits("v1"))
    until("health reports the lost tolerance", lambda: network.reports("v0", "degraded", 0))
    until("the quorum probe passes", lambda: network.passes_quorum_probe("v0"))
    network.kill("v0")
    network.start("v0", "--relaying=false")
    until("v0 reaches all validators", lambda: network.ask("v0", "why").get("present") == len(VALIDATORS))
    until("health reports that no quorum is connected", lambda: network.reports("v0", "no_quorum", None))
    until("the quorum probe fails", lambda: not network.passes_quorum_probe("v0"))


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    probe = ["unshare", "--net", "iptables", "-t", "nat", "-A", "POSTROUTING", "-j", "MASQUERADE"]
    has_tools = all(shutil.which(tool) for tool in ("ip", "iptables", "unshare"))
    if not has_tools or subprocess.run(probe, capture_output=True, check=False).returncode:
        print("skipped: this needs root, iproute2, iptables, and a kernel with network namespaces and NAT")
        sys.exit(77)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    folder = Path(tempfile.mkdtemp(prefix="quorate-relays-"))
    print(f"the logs are in {folder} until the test has passed", flush=True)
    network = Network(str(Path(sys.argv[1]).resolve()), folder)
    try:
        check(network)
    finally:
        network.remove()
    shutil.rmtree(folder)
    print("the chain has survived the loss of each validator together with each relay")


if __name__ == "__main__":
    main()
