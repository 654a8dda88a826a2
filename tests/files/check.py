#!/usr/bin/env python3
"""A shared folder on a devnet, used by real programs. check.sh installs them.

    check.py PROGRAM [STORY...] [--kills N]      stories: webdav mount locks behind encrypted rclone nfs kills quota; without any, all
"""
import argparse
import errno
import fcntl
import http.server
import json
import mmap
import os
import random
import shutil
import signal
import socket
import subprocess
import threading
import time
import urllib.error
import urllib.request
from pathlib import Path

from network import LOGIN, PASSWORD, Network, detach, must, until

direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def ask(url, method="GET", data=None, login=LOGIN, **headers):
    headers |= {"Authorization": login} if login else {}
    try:
        with direct.open(urllib.request.Request(url, data, headers, method=method), timeout=90) as answer:
            return answer.status, answer.headers, answer.read()
    except urllib.error.HTTPError as refusal:
        return refusal.code, refusal.headers, refusal.read()


def fails(work):
    """By which error."""
    try:
        work()
    except OSError as error:
        return errno.errorcode[error.errno]


def has(path, content):
    try:
        return path.read_bytes() == content
    except OSError:
        return False


def shell(command, place):
    return subprocess.run(["bash", "-euc", command], cwd=place, check=True, capture_output=True, text=True).stdout


def webdav(network):
    url = network.serve("webdav", 0)
    said = subprocess.run(["litmus", "-k", url, "any", PASSWORD], cwd=network.dir,
                          capture_output=True, text=True, errors="replace").stdout
    counts = [line.split() for line in said.splitlines() if line.startswith("<- summary")]
    run, passed = (sum(int(words[place]) for words in counts) for place in (5, 8))
    must(f"litmus: {passed} of {run} pass" + ("" if passed == 104 else "\n" + said), passed == run == 104)

    host, port = url[len("http://"):-1].split(":")
    with socket.create_connection((host, port)) as broken:
        broken.sendall(f"PUT /half HTTP/1.1\r\nHost: localhost\r\nAuthorization: {LOGIN}\r\nContent-Length: 100\r\n\r\nten bytes.".encode())
        broken.shutdown(socket.SHUT_WR)
        broken.recv(100)
    must("an upload that breaks off leaves nothing", ask(url + "half")[0] == 404)
    status, _, said = ask(url + "big", "PUT", b"", **{"Content-Length": str(64 * 2**20 + 1)})
    must("more than 64 MiB are refused before they are sent", status == 413 and b"64 MiB" in said)
    ask(url + "page.html", "PUT", b"<script>1</script>")
    must("a page in the folder cannot run", "sandbox" in ask(url + "page.html")[1]["Content-Security-Policy"])
    must("a password is asked for", [ask(url + "new", "PUT", b"x", one)[0] for one in (None, "Basic YW55Om9wZW4=")] == [401, 401])
    keyless = network.relay("keyless", "serve", "--listen", "127.0.0.1:0", *network.options(None))[1]["url"]
    must("a relay without a key needs no password", ask(keyless, login=None)[0] == 200)
    must("a name that merely leads here is refused", ask(keyless, login=None, Host="folder.example")[0] == 403)
    must("a relay without a key only reads", ask(keyless + "new", "PUT", b"x")[0] == 403)


def mount(network):
    (_, a), (relay_b, b), (_, reader) = network.mount("a", 0), network.mount("b", 1, "--strict"), network.mount("reader", None)
    before = network.commits(0)
    shell("{ echo one; /bin/echo two; } > note", a)
    must("a file that a shell writes is one commit, and the other mount has it at once",
         network.commits(0) == before + 1 and (b / "note").read_text() == "one\ntwo\n")
    shell("echo three >> note; mkdir -p x/y; cp -p /bin/true x/y/run; ln -s x/y/run link; : > empty", b)
    until("the change is heard of", lambda: has(a / "note", b"one\ntwo\nthree\n") and (a / "empty").exists())
    must("programs run from it, by links, with their times", shell("./link; stat -c %Y x/y/run", a) == shell("stat -c %Y /bin/true", a))
    for round_ in range(5):
        shell(f"mv x old{round_}; mkdir -p x/y; echo {round_} > x/y/run", a)
        assert (b / "x/y/run").read_text() == f"{round_}\n", "a strict open has followed an old name"
    large = random.Random(1).randbytes(1_500_000)
    (a / "large").write_bytes(large)
    with open(a / "large", "r+b") as file, mmap.mmap(file.fileno(), 0) as mapped:
        mapped[700_000:700_003] = b"new"
        mapped.flush()
    until("a write through a mapping arrives", lambda: has(b / "large", large[:700_000] + b"new" + large[700_003:]))
    os.truncate(a / "large", 5)
    must("it is cut", (b / "large").read_bytes() == large[:5])

    first, second = os.open(a / "note", os.O_WRONLY), os.open(b / "note", os.O_WRONLY)
    os.write(first, b"1"), os.write(second, b"2"), os.close(first)
    must("the second of two writers gets ESTALE", fails(lambda: os.close(second)) == "ESTALE" and (a / "note").read_text()[0] == "1")
    must("its version is kept as a conflict copy, and the log has that path",
         [(copy.read_text(), copy.name in network.log("b").read_text()) for copy in b.glob("note (conflict copy *)")]
         == [("2ne\ntwo\nthree\n", True)])
    must("who is no writer gets EACCES", fails(lambda: (reader / "new").touch()) == "EACCES")
    must("past 64 MiB it is EFBIG", fails(lambda: os.truncate(a / "note", 64 * 2**20 + 1)) == "EFBIG")
    (a / "~$note").write_text("lock")
    must("other members see an editor's lock file", "~$note" in os.listdir(b))

    shell("age-keygen -o age.key", network.dir)
    _, secret = network.mount("secret", 0, "--age", network.dir / "age.key")
    (secret / "secret").write_text("to be forgotten")
    stored = ask(f"{network.urls[0]}/explorer/folders/{network.folder}/download?path=secret")[2]
    opened = subprocess.run(["age", "-d", "-i", network.dir / "age.key"], input=stored, capture_output=True).stdout
    must("with --age the chain has only what age makes", b"forgotten" not in stored and opened == b"to be forgotten")
    must("only its key reads that", has(secret / "secret", opened) and fails((b / "secret").read_bytes) == "EACCES")
    liar(network, a)
    relay_b.terminate()
    must("SIGTERM unmounts", relay_b.wait(30) == 0 and os.listdir(b) == [])


def locks(network):
    (_, a), (_, b) = network.mount("locks-a", 0), network.mount("locks-b", 1, "--strict")
    (a / "count").write_text("0")
    until("the other member has the file", (b / "count").exists)
    with open(a / "count") as own, open(b / "count") as other:
        fcntl.flock(own, fcntl.LOCK_EX)
        must("a lock keeps another member out", fails(lambda: fcntl.flock(other, fcntl.LOCK_SH | fcntl.LOCK_NB)) == "EAGAIN")
        must("and WebDAV too", ask(network.serve("locks-dav", 1) + "count", "PUT", b"9")[0] == 423)
    shell("mkdir links; ln -s ../count links/only", b)
    must("WebDAV does not delete a directory that only looks empty",
         ask(network.serve("links", 1) + "links/", "DELETE")[0] == 409 and os.listdir(b / "links") == ["only"])
    add = "for _ in 1 2 3 4 5; do ( flock 9; n=$(cat count); echo $((n + 1)) > count ) 9> count.lock; done"
    adders = [subprocess.Popen(["sh", "-ec", add], cwd=place) for place in (a, b)]
    must("two members count under a lock", [adder.wait(120) for adder in adders] == [0, 0] and (b / "count").read_text() == "10\n")
    must("which leaves no conflict copy", not list(b.glob("count*conflict*")))

    (a / "versions").write_text("AAAAAAAA")
    reader, locker = os.open(a / "versions", os.O_RDWR), subprocess.Popen(
        ["sh", "-c", "exec 9< versions; echo; read _; flock -s 9; cat <&9"], cwd=a, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    os.read(reader, 4), locker.stdout.readline()
    (b / "versions").write_text("BBBBBBBBBBBB")
    must("a program that takes a lock reads the latest version", locker.communicate(b"\n")[0] == b"BBBBBBBBBBBB")
    must("and one that has read the earlier version gets no mixture",
         fails(lambda: os.read(reader, 4)) == fails(lambda: os.write(reader, b"a")) == "ESTALE")
    os.close(reader)


def behind(network):
    (relay, a), (_, b) = network.mount("behind-a", 0, "--write-behind"), network.mount("behind-b", 1, "--strict")
    before, large = network.commits(0), random.Random(2).randbytes(100_000)
    shell("mkdir many; for n in $(seq 30); do echo $n > many/$n; done; sync many", a)
    must("write-behind shares transactions, and sync is its barrier", network.commits(0) - before < 31 and len(os.listdir(b / "many")) == 30)
    stuck, c = network.mount("behind-c", 0, "--write-behind", "--patience", "2s")
    paused = [validator["pid"] for validator in network.manifest()["validators"][2:]]
    try:
        [os.kill(pid, signal.SIGSTOP) for pid in paused]
        (c / "many/large").write_bytes(large)
        must("without a quorum, sync fails", subprocess.run(["sync", c / "many"], capture_output=True).returncode != 0)
    finally:
        [os.kill(pid, signal.SIGCONT) for pid in paused]
    until("the relay commits what it has acknowledged", lambda: has(b / "many/large", large), 180)
    try:
        [os.kill(pid, signal.SIGSTOP) for pid in paused]
        (c / "many/stuck").write_text("stuck"), stuck.terminate()
        must("a relay that stops without a quorum names what is not committed",
             stuck.wait(120) != 0 and "/many/stuck" in network.log("behind-c").read_text())
    finally:
        [os.kill(pid, signal.SIGCONT) for pid in paused]
    (a / "many/last").write_text("last")
    relay.terminate()
    must("one that has a quorum commits everything before it stops", relay.wait(60) == 0 and has(b / "many/last", b"last"))


def encrypted(network):
    recipients = [shell(f"age-keygen -o {name} 2> /dev/null; age-keygen -y {name}", network.dir).strip() for name in ("0.age", "1.age")]
    plain, other = network.folder, network.manifest()["accounts"][1]["address"]
    network.folder = network.quorate("files", "init", "--key", network.key(0), "--writer", other, "--genesis", network.genesis,
                                     "--rpc", network.urls[2], "--age-to", recipients[0], "--age-to", recipients[1])["folder"]
    a, b = (network.mount(f"encrypted-{member}", member, "--strict", "--age", network.dir / f"{member}.age")[1] for member in (1, 0))
    (a / "secret").write_text("for both")
    must("every recipient of the folder reads a file", (b / "secret").read_text() == "for both")
    _, forgetful = network.mount("forgetful", 1)
    must("a writer who forgets --age is refused", fails(lambda: (forgetful / "plain").write_text("x")) == "EACCES")
    must("and cannot remove what it cannot read", fails((forgetful / "secret").unlink) == "EACCES")
    network.folder = plain


def liar(network, a):
    class Changing(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            request = self.rfile.read(int(self.headers["Content-Length"]))
            body = ask(network.urls[0], "POST", request, login=None, **{"Content-Type": "application/json"})[2]
            self.send_response(200)
            self.send_header("Content-Length", len(body))
            self.send_header("Connection", "close")
            self.end_headers()
            self.wfile.write(body.replace(b"pay 100".hex().encode(), b"pay 900".hex().encode()))

        def log_message(self, *_):
            pass

    (a / "order").write_text("pay 100")
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Changing)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    url = f"http://127.0.0.1:{server.server_port}"
    _, misled = network.mount("misled", None, urls=[url])
    must("a node that lies gives EIO", fails((misled / "order").read_bytes) == "EIO")
    until("the log names it", lambda: any("failed verification" in line and url in line for line in network.log("misled").open()))
    must("with a second node the truth is read", has(network.mount("two", None, urls=[url, network.urls[0]])[1] / "order", b"pay 100"))


def rclone(network):
    url, place, source = network.serve("for-rclone", 1), network.dir / "rclone", network.dir / "source"
    remote = ["--config", "", "--webdav-url", url, "--webdav-headers", f"Authorization,{LOGIN}"]
    (source / "ü ber").mkdir(parents=True), place.mkdir()
    for number in range(12):
        (source / "ü ber" / f"{number} #%+&.bin").write_bytes(random.Random(number).randbytes(number * 9_000))
    for command in (["copy"], ["check", "--download"]):
        subprocess.run(["rclone", *command, source, ":webdav:copied", *remote], check=True, capture_output=True)
    network.places.add(place)
    network.spawn("rclone", "rclone", "mount", ":webdav:", place, *remote)
    until("rclone mounts it", lambda: (place / "copied").exists())
    must("rclone copies to it, and mounts it", subprocess.run(["diff", "-r", source, place / "copied"]).returncode == 0)


def nfs(network):
    """By the kernel's client. Where it has none, a kernel that runs as a process has; the whole network is inside it then."""
    here = Path(__file__).resolve().parent
    guest = os.environ.get("QUORATE_UML")
    if not guest:
        return print("NFS is skipped: Debian's user-mode-linux is needed; check.sh fetches it")
    command = [f"{guest}/usr/bin/linux.uml", "mem=1500M", f"uml_dir={network.dir}", "rootfstype=hostfs", "rootflags=/", "ro", "quiet",
               f"init={here}/nfs-guest.sh", f"QUORATE={network.program}", f"MODULES={guest}/usr/lib/uml/modules",
               "con=null", "con0=null,fd:1"]
    environment = {**os.environ, "HOME": str(network.dir), "TMPDIR": "/dev/shm", "LD_PRELOAD": f"{guest}/whole_xstate.so"}
    try:
        # The guest needs 40 s of CPU time, and gets a tenth of a core while the other steps of a full run are busy.
        said = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace", timeout=1200,
                              start_new_session=True, env=environment).stdout
    except subprocess.TimeoutExpired as late:
        must(f"the guest ends within {late.timeout:.0f} s\n" + (late.stdout or b"").decode(errors="replace"), False)
    if "the guest runs" not in said:
        return print(f"NFS is skipped: no kernel can run as a process here\n{said[-500:]}")
    must("Linux's NFS client writes, and another relay reads the same" + ("" if "NFS passes" in said else "\n" + said), "NFS passes" in said)


def content(name, version):
    """It says what it is, and its length follows from that: half of it is not mistaken for another."""
    head = f"{name} {version}\n".encode()
    generator = random.Random(head)
    return head + generator.randbytes(generator.choice([0, 300, 5_000, 20_000, 100_000, 600_000]))


def kills(network):
    relays = [network.mount(f"member-{member}", member) for member in (0, 1)]
    (relays[0][1] / "kills").mkdir()
    closed, tried, stop, mounted = {}, {}, threading.Event(), [threading.Lock(), threading.Lock()]

    def write(member):
        """New files and new versions, in one directory with the other member."""
        chance = random.Random(member)
        while not stop.is_set():
            name = f"{member}-{chance.randrange(len(tried) // 2 + 2)}"
            version = tried[name] = tried.get(name, 0) + 1
            try:
                with mounted[member]:
                    file = os.open(relays[member][1] / "kills" / name, os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
                try:
                    data = content(name, version)
                    assert os.write(file, data) == len(data)
                finally:
                    os.close(file)
                closed[name] = version
            except (OSError, AssertionError):
                time.sleep(0.05)

    writers = [threading.Thread(target=write, args=(member,), daemon=True) for member in (0, 1)]
    [writer.start() for writer in writers]
    chance = random.Random(0)
    for kill in range(options.kills):
        before = sum(closed.copy().values())
        until("files are closed", lambda: sum(closed.copy().values()) >= before + 4, 120)
        time.sleep(chance.random() / 5)
        if kill % 2:
            member = chance.randrange(2)
            relays[member][0].kill()
            with mounted[member]:
                relays[member][0].wait(), detach(relays[member][1])
                relays[member] = network.mount(f"member-{member}", member)
        else:
            validator = chance.randrange(4)
            network.kill(validator), time.sleep(chance.random()), network.restart(validator)
    stop.set(), [writer.join() for writer in writers]
    # What a killed relay has sent may still be committed.
    until("nothing waits", lambda: all(json.loads(ask(f"{url}/v1/mempool/count")[2])["total"] == 0 for url in network.urls))
    unfinished = network.fsck(0)["unfinished"]
    network.fsck(0, "--repair")
    views = [network.mount(f"after-{member}", member, "--strict")[1] / "kills" for member in (0, 1)]
    found = [{path.name: path.read_bytes() for path in view.iterdir()} for view in views]
    versions = {name: int(data.split(b"\n")[0].split()[1]) if data else 0 for name, data in found[0].items()}
    must(f"{options.kills} kills, {sum(tried.values())} writes to {len(versions)} files: no closed one is lost",
         all(versions.get(name, 0) >= version for name, version in closed.items()))
    must("none is half there", all(data == content(name, versions[name]) for name, data in found[0].items()))
    until("the relays that ran through it see the same", lambda: all(
        has(place / "kills" / name, data) for _, place in relays for name, data in found[0].items()))
    reports = [network.fsck(member) for member in (0, 1)]
    must(f"fsck is clean once {unfinished} unfinished uploads are swept, and both members see the same",
         reports[0] == reports[1] and not reports[0]["damage"] and not reports[0]["unfinished"] and found[0] == found[1])


def quota(network):
    """Last, as it leaves the folder no room."""
    used = network.account(network.folder)["quota"]["state_bytes"]
    (network.dir / "less.json").write_text(json.dumps({"account_state_bytes_max": used + 100_000}))
    wanted, approvals = ["--parameters", network.dir / "less.json"], [network.dir / f"{seat}.yes" for seat in range(3)]
    for seat, approval in enumerate(approvals):
        network.quorate("validator", "approve", *wanted, "--identity", network.net / f"validator-{seat}/keys/identity.json",
                        "--out", approval, "--rpc", network.urls[0])
        wanted = approvals[:1]
    network.quorate("validator", "apply", *approvals, "--key", network.key(0), "--rpc", network.urls[0])
    _, place = network.mount("full", 0)
    must("past the quota it is EDQUOT", fails(lambda: (place / "too much").write_bytes(os.urandom(200_000))) == "EDQUOT")
    must("and no byte of that stays", network.account(network.folder)["quota"]["state_bytes"] == used)


STORIES = {story.__name__: story for story in (webdav, mount, locks, behind, encrypted, rclone, nfs, kills, quota)}
parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
parser.add_argument("program")
parser.add_argument("stories", nargs="*", metavar="story", help=" ".join(STORIES))
parser.add_argument("--kills", type=int, default=4)
options = parser.parse_args()
if set(options.stories) - set(STORIES):
    parser.error(f"the stories are: {' '.join(STORIES)}")
can_mount = os.access("/dev/fuse", os.R_OK | os.W_OK) and shutil.which("fusermount3")
devnet = Network(options.program)
for name in options.stories or STORIES:
    if can_mount or name in ("webdav", "nfs"):
        STORIES[name](devnet)
    else:
        print(f"{name} is skipped: this machine has no FUSE")
devnet.is_sound = True
