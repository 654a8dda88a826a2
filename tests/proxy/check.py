"""Clients of a node that nginx stands before.

    check.py PROGRAM FOLDER     from the root of the checkout; FOLDER: empty, removed by the caller
"""
import asyncio
import http.client
import json
import os
import ssl
import subprocess
import sys
import time
from pathlib import Path
from urllib.parse import quote

from websockets.asyncio.client import connect

program, folder = sys.argv[1], Path(sys.argv[2])
PORT = int(os.environ.get("QUORATE_TEST_PORT", "20000"))
TLS, NODE = PORT + 1, PORT + 2
SITE = f"https://bank.example:{TLS}"
started = []


def quorate(*arguments):
    return subprocess.run([program, *map(str, arguments)], check=True, capture_output=True, text=True).stdout


def start(*command, **more):
    started.append(subprocess.Popen(list(map(str, command)), cwd=folder, **more))


def curl(path, *more):
    """By the site's own name, over TLS; the last line is the status."""
    command = ["curl", "-sS", "--cacert", "tls.pem", "--resolve", f"bank.example:{TLS}:127.0.0.1",
               "-H", f"Authorization: Bearer {token}", "-w", "\n%{http_version} %{http_code}", *more, SITE + path]
    body, status = subprocess.run(command, cwd=folder, check=True, capture_output=True, text=True).stdout.rsplit("\n", 1)
    return status, body


def must(what, holds):
    print(("ok      " if holds else "FAILED  ") + what)
    if not holds:
        raise SystemExit(1)


def events(since):
    """What an EventSource does: it comes back with the id that it has seen last."""
    tls = ssl.create_default_context(cafile=folder / "tls.pem")
    tls.check_hostname = False
    connection = http.client.HTTPSConnection("127.0.0.1", TLS, context=tls, timeout=20)
    headers = {"Accept": "text/event-stream", "Authorization": f"Bearer {token}"}
    connection.request("GET", "/v1/events", headers={**headers, **({"Last-Event-ID": since} if since else {})})
    answer = connection.getresponse()
    must("an EventSource is answered", answer.status == 200)
    for line in answer:
        if line.startswith(b"id:") or line.startswith(b"data:"):
            yield line.decode().strip()


async def subscribe(url, headers, more):
    """Uses the asyncio client, because the threaded one often misses the closing handshake over TLS."""
    async with connect(url + "/websocket", additional_headers=headers, origin=SITE, **more) as socket:
        await socket.send(json.dumps({"jsonrpc": "2.0", "id": -1, "method": "subscribe", "params": {"since": 2}}))
        must(f"a WebSocket subscribes by {url[:3]}", json.loads(await socket.recv())["id"] == -1)
        must("and hears", json.loads(await socket.recv())["params"]["result"]["cursor"] == "3.0")
    must("and ends in agreement", socket.close_code == 1000)


def pay():
    quorate("tx", "transfer", "--to", address, "--amount", 1, "--key", folder / "account.json", "--token", token,
            "--rpc", f"http://127.0.0.1:{PORT}", "--wait")


subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-keyout", "tls.key", "-out",
                "tls.pem", "-subj", "/CN=bank.example", "-addext", "subjectAltName=DNS:bank.example"],
               cwd=folder, check=True, capture_output=True)
home = folder / "home"
quorate("keys", "new", "--home", home, "--name", "bank", "--address", f"127.0.0.1:{PORT + 3}")
address = json.loads(quorate("keys", "account", "--out", folder / "account.json", "--json"))["address"]
quorate("genesis", "merge", home / "card.json", "--account", f"{address}=1000,admin,member", "--out", home / "genesis.json")
configuration = Path("tests/proxy/nginx.conf").read_text()
for name, port in (("PORT", PORT), ("TLS", TLS), ("NODE", NODE)):
    configuration = configuration.replace(f"127.0.0.1:{name}", f"127.0.0.1:{port}")
(folder / "nginx.conf").write_text(configuration)
(folder / "temporary").mkdir()
try:
    start(program, "node", "--home", home, "--rpc-listen", f"127.0.0.1:{NODE}", "--p2p-listen", f"127.0.0.1:{PORT + 3}",
          "--rpc-origin", SITE, stderr=open(folder / "node.log", "w"))
    places = "".join(f"{kind}_temp_path temporary/{kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    (folder / "nginx.conf").write_text(configuration.replace("access_log off;", "access_log off; " + places))
    start("nginx", "-p", folder, "-c", "nginx.conf", stderr=open(folder / "nginx.log", "w"))
    for _ in range(100):
        if subprocess.run(["curl", "-sf", f"http://127.0.0.1:{PORT}/livez"], capture_output=True).returncode == 0:
            break
        time.sleep(0.1)
    else:
        raise SystemExit((folder / "nginx.log").read_text() + (folder / "node.log").read_text())

    refusal = subprocess.run(["curl", "-s", f"http://127.0.0.1:{PORT}/v1/status"], capture_output=True, text=True).stdout
    must("a node without credentials rejects what the proxy forwards", "a proxy has forwarded" in refusal)
    token = quorate("token", "add", "teller", "--read", "--submit", "--home", home).strip()
    for _ in range(100):
        if curl("/v1/status")[0] == "2 200":
            break
        time.sleep(0.1)

    pay()
    status, body = curl("/v1/blocks/1")
    must("curl reads a block by HTTP/2", status == "2 200" and json.loads(body)["header"]["height"] == 1)
    status, body = curl("/explorer")
    must("the explorer's overview comes", status == "2 200" and "Latest blocks" in body)
    style = body.split('rel="stylesheet" href="')[1].split('"')[0]
    must("and what it loads", curl(style)[0] == "2 200")
    query = quote(f"account = {address}")
    must("a page with a query, sent by the site itself",
         "✓ success" in curl(f"/explorer/transactions?query={query}", "-H", f"Origin: {SITE}")[1])
    must("without a token nobody is served",
         subprocess.run(["curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", f"http://127.0.0.1:{PORT}/v1/blocks/1"],
                        capture_output=True, text=True).stdout == "401")

    stream = events(None)
    must("an event source begins at the tip", next(stream) == "id: 1")
    began = time.monotonic()
    pay()
    heard = [next(stream), next(stream)]
    print(f"timing: a payment and its event took {time.monotonic() - began:.2f} s")
    must("an event comes when it happens, not when a buffer is full", any(line == "id: 2.0" for line in heard))
    stream.close()
    pay()
    again = events("2.0")
    must("who comes back hears what was missed", "id: 3.0" in [next(again), next(again), next(again)])

    headers = {"Authorization": f"Bearer {token}"}
    tls = ssl.create_default_context(cafile=folder / "tls.pem")
    for url, more in ((f"ws://127.0.0.1:{PORT}", {}),
                      (f"wss://127.0.0.1:{TLS}", {"ssl": tls, "server_hostname": "bank.example"})):
        asyncio.run(asyncio.wait_for(subscribe(url, headers, more), 30))

    started[0].terminate()
    started[0].wait(30)
    following = subprocess.Popen([program, "events", "follow", "--since", "2", "--limit", "1", "--token", token, "--rpc",
                                  f"http://127.0.0.1:{PORT}"], stdout=subprocess.PIPE, text=True)
    time.sleep(1.5)
    must("the command waits while the proxy says 502", following.poll() is None)
    start(program, "node", "--home", home, "--rpc-listen", f"127.0.0.1:{NODE}", "--p2p-listen", f"127.0.0.1:{PORT + 3}",
          stderr=open(folder / "node.log", "a"))
    must("and goes on once the node is back", following.communicate(timeout=60)[0].startswith("3.0"))
finally:
    for process in started:
        process.terminate()
        process.wait(30)
