"""The same network without Docker: each node in a network namespace with an address of its own. Memory is not limited."""
import json
import os
import subprocess
from signal import SIGCONT, SIGKILL, SIGSTOP, SIGTERM

from faketime import find_faketime, set_offset
from shell import run

NETWORK, HOST = "10.213.77", 254


class Namespaces:
    nodes = ["validator-0", "validator-1", "validator-2", "validator-3", "observer"]

    def __init__(self, folder, program, next_program):
        """All that the nodes have is in `folder`."""
        self.folder, self.disk = folder, f"{folder}/validator-2"
        self.programs = dict.fromkeys(self.nodes, program)
        self.next_program, self.running = next_program, {}
        self.space = {node: f"quorate-{os.getpid()}-{index}" for index, node in enumerate(self.nodes)}
        # The bridge has a namespace too: this machine's firewall may forward nothing.
        self.switch, self.device = f"quorate-{os.getpid()}", f"quorate{os.getpid() % 10_000_000}"

    def up(self):
        run("ip", "netns", "add", self.switch)
        run("ip", "-n", self.switch, "link", "add", "bridge", "up", "type", "bridge")
        run("ip", "link", "add", self.device, "up", "type", "veth", "peer", "host", "netns", self.switch)
        run("ip", "address", "add", f"{NETWORK}.{HOST}/24", "dev", self.device)
        run("ip", "-n", self.switch, "link", "set", "host", "up", "master", "bridge")
        os.mkdir(self.disk)
        run("mount", "-t", "tmpfs", "-o", "size=256m,mode=700", "tmpfs", self.disk)
        self.set_clock("validator-1", 0)
        for index, node in enumerate(self.nodes):
            space = self.space[node]
            run("ip", "netns", "add", space)
            run("ip", "-n", self.switch, "link", "add", f"port{index}", "up", "master", "bridge", "type", "veth",
                "peer", "eth0", "netns", space)
            run("ip", "-n", space, "address", "add", f"{self.address(node)}/24", "dev", "eth0")
            for name in "lo", "eth0":
                run("ip", "-n", space, "link", "set", name, "up")
        self.make_keys()
        for node in self.nodes:
            self.start(node)

    def make_keys(self):
        program = self.programs["observer"]
        *validators, observer = self.nodes
        for node in validators:
            run(program, "keys", "new", "--name", node, "--address", f"{self.address(node)}:26601", "--home", self.home(node))
        run(program, "keys", "new", "--observer", "--home", self.home(observer))
        self.observer_key = json.loads(run(program, "keys", "show", "--json", "--home", self.home(observer)))["network"]
        account = f"{self.folder}/account.json"
        run(program, "keys", "account", "--out", account)
        with open(account) as file:
            address = json.load(file)["public"]
        cards = [f"{self.home(node)}/card.json" for node in validators]
        run(program, "genesis", "merge", *cards, "--name", "hosts", "--out", f"{self.folder}/genesis.json",
            "--account", f"{address}=1000000,admin,issuer,member")
        for node in self.nodes:
            run("cp", f"{self.folder}/genesis.json", self.home(node))

    def down(self):
        for node, process in self.running.items():
            process.kill()
            process.wait()
        for space in self.switch, *self.space.values():
            run("ip", "netns", "delete", space, check=False)
        run("umount", self.disk, check=False)

    def address(self, node):
        return f"{NETWORK}.{self.nodes.index(node) + 1}"

    def home(self, node):
        return f"{self.folder}/{node}"

    def identity(self, node):
        return f"{self.home(node)}/keys/identity.json"

    def url(self, node):
        return f"http://{self.address(node)}:26600"

    def start(self, node):
        """Nothing happens if it runs."""
        if node in self.running and self.running[node].poll() is None:
            return
        settings = {"QUORATE_RPC_LISTEN": "0.0.0.0:26600", "QUORATE_RPC_OPEN": "true", "QUORATE_CACHE_BYTES": "134217728"}
        if node != "observer":
            settings["QUORATE_PEERS"] = self.observer_key
        if node == "validator-1":
            settings |= {"LD_PRELOAD": find_faketime(), "FAKETIME_TIMESTAMP_FILE": f"{self.folder}/clock",
                         "FAKETIME_CACHE_DURATION": "1", "FAKETIME_DONT_FAKE_MONOTONIC": "1"}
        if node == "validator-2":
            settings["QUORATE_DISK_RESERVE_BYTES"] = "67108864"
        with open(f"{self.folder}/{node}.log", "a") as log:
            self.running[node] = subprocess.Popen(
                ["ip", "netns", "exec", self.space[node], self.programs[node], "node", "--home", self.home(node)],
                env={**os.environ, **settings}, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def end(self, node, signal):
        self.running[node].send_signal(signal)
        self.running[node].wait(30)

    def kill(self, node):
        self.end(node, SIGKILL)

    def stop(self, node):
        self.end(node, SIGTERM)

    def upgrade(self, node):
        self.stop(node)
        self.programs[node] = self.next_program
        self.start(node)

    def pause(self, node):
        self.running[node].send_signal(SIGSTOP)

    def resume(self, node):
        self.running[node].send_signal(SIGCONT)

    def cut(self, node):
        run("ip", "-n", self.space[node], "link", "set", "eth0", "down")

    def join(self, node):
        run("ip", "-n", self.space[node], "link", "set", "eth0", "up")

    def slow(self, node, *rule):
        run("tc", "-n", self.space[node], "qdisc", "add" if rule else "del", "dev", "eth0", "root", *rule)

    def set_clock(self, node, seconds):
        assert node == "validator-1", "only this one's clock can be set"
        set_offset(f"{self.folder}/clock", seconds)

    def verify(self, node):
        """What the program says about the ledger of a node that is stopped."""
        return json.loads(run(self.programs[node], "ledger", "verify", "--home", self.home(node), "--json"))
