"""A devnet with one shared folder, and relays of its two accounts. All of it ends with the script."""
import atexit
import base64
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

PASSWORD = "open sesame"
LOGIN = "Basic " + base64.b64encode(f"any:{PASSWORD}".encode()).decode()


def until(what, holds, seconds=60):
    end = time.monotonic() + seconds
    while not holds():
        if time.monotonic() > end:
            sys.exit(f"FAILED: {what} within {seconds} s")
        time.sleep(0.02)


def must(what, holds):
    if not holds:
        sys.exit(f"FAILED: {what}")
    print(what, flush=True)


def detach(place):
    subprocess.run(["fusermount3", "-uz", place], capture_output=True)


class Network:
    def __init__(self, program, port=int(os.environ.get("QUORATE_TEST_PORT", "20000"))):
        signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
        self.program, self.port, self.processes, self.places = Path(program).resolve(), port, [], set()
        self.dir = Path(tempfile.mkdtemp(prefix="quorate-files-"))
        self.net, self.is_sound = self.dir / "net", False
        atexit.register(self.end)
        self.password_file = self.dir / "password"
        self.password_file.touch(0o600)
        self.password_file.write_text(f"{PASSWORD}\r\n")
        devnet = self.spawn("devnet", self.program, "devnet", "--dir", self.net, "--base-port", port)
        next(line for line in devnet.stdout if line.startswith("ready"))
        self.urls = [seat["rpc"] for seat in self.manifest()["validators"]]
        self.genesis = self.net / "genesis.json"
        other = self.manifest()["accounts"][1]["address"]
        self.folder = self.quorate("files", "init", "--public", "--key", self.key(0), "--writer", other, "--genesis", self.genesis,
                                   "--rpc", self.urls[0])["folder"]
        until("all nodes have the folder", lambda: all(self.quorate("query", "status", "--rpc", url)["height"] >= 2 for url in self.urls))

    def end(self):
        for process in reversed(self.processes):
            process.terminate()
            try:
                process.wait(30)
            except subprocess.TimeoutExpired:
                process.kill()
        for place in self.places:
            detach(place)
        if self.is_sound:
            shutil.rmtree(self.dir)
        else:
            print(f"the logs are in {self.dir}", file=sys.stderr)

    def manifest(self):
        return json.loads((self.net / "devnet.json").read_text())

    def key(self, member):
        return self.net / f"accounts/demo-{member + 1}.json"

    def log(self, name):
        return self.dir / f"{name}.log"

    def spawn(self, name, *command):
        process = subprocess.Popen(list(map(str, command)), stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                   stderr=self.log(name).open("a"), text=True)
        self.processes.append(process)
        return process

    def quorate(self, *arguments):
        done = subprocess.run([self.program, "--json", *map(str, arguments)], capture_output=True, text=True, timeout=300)
        if done.returncode:
            sys.exit(f"FAILED: {' '.join(map(str, arguments))}\n{done.stdout}{done.stderr}")
        return json.loads(done.stdout)

    def options(self, member, urls=None):
        """Member 0 asks validator 0 first, member 1 validator 2; without a member the folder is only read."""
        first = 2 * (member or 0)
        key = [] if member is None else ["--key", self.key(member)]
        return ["--folder", self.folder, "--genesis", self.genesis, "--rpc", ",".join(urls or self.urls[first:] + self.urls[:first]), *key]

    def relay(self, name, *arguments):
        process = self.spawn(name, self.program, "--json", "files", *arguments)
        ready = process.stdout.readline()
        if not ready:
            sys.exit(f"FAILED: {name} has not started\n{self.log(name).read_text()}")
        return process, json.loads(ready)

    def mount(self, name, member, *more, urls=None):
        """Gives the relay's process and the place."""
        self.places.add(self.dir / name)
        return self.relay(name, "mount", self.dir / name, *self.options(member, urls), *more)[0], self.dir / name

    def serve(self, name, member, *more):
        listen = ["--listen", "127.0.0.1:0", "--password-file", self.password_file]
        return self.relay(name, "serve", *listen, *self.options(member), *more)[1]["url"]

    def kill(self, validator):
        os.kill(self.manifest()["validators"][validator]["pid"], signal.SIGKILL)

    def restart(self, validator):
        command = [self.program, "devnet", "--dir", self.net, "--restart", str(validator)]
        until(f"validator {validator} starts again", lambda: subprocess.run(command, capture_output=True).returncode == 0)

    def fsck(self, member, *more):
        return self.quorate("files", "fsck", *self.options(member), *more)

    def account(self, address):
        return self.quorate("query", "call", "account", json.dumps({"address": address}), "--rpc", self.urls[0])

    def commits(self, member):
        return self.account(self.manifest()["accounts"][member]["address"])["nonce"]
