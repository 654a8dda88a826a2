"""Starts the observer of the `vault` manifests on this machine, with its own commands and directories as volumes.

    start_vault.py PROGRAM FILE DIRECTORY     from the root of the checkout. The caller removes DIRECTORY.
"""

import json
import os
import re
import shutil
import socket
import subprocess
import sys
import time
from pathlib import Path

import yaml  # type: ignore[import-untyped]

program, manifests, root = (Path(argument).resolve() for argument in sys.argv[1:])
ADDRESS = f"127.41.{os.getpid() % 256}.9"
ORGANISATION = "ab" * 32
own, home = root / "own", root / "quorate"


def quorate(*arguments: object) -> str:
    return subprocess.run([program, *map(str, arguments)], check=True, capture_output=True, text=True).stdout


def create_secret_and_config_maps() -> str:
    """Follows docs/operating/kubernetes.md, and returns the token."""
    quorate("keys", "new", "--home", root / "validator", "--name", "validator", "--address", f"{ADDRESS}:21003")
    quorate("genesis", "merge", root / "validator/card.json", "--out", root / "consortium/genesis.json")
    quorate("keys", "new", "--observer", "--home", own)
    quorate("private", "key", "new", "--home", own)
    token = quorate("token", "add", "app", "--home", own, "--collection", "all", "--private", "read", "--read")
    openssl = "openssl req -x509 -newkey ed25519 -nodes -keyout key.pem -out certificate.pem -subj /CN=vault"
    extensions = f"-addext subjectAltName=IP:{ADDRESS} -addext basicConstraints=critical,CA:FALSE"
    subprocess.run(f"{openssl} {extensions}".split(), cwd=own, check=True, capture_output=True)
    for name in ("keys/network.json", "vault.key", "tokens.toml", "certificate.pem", "key.pem"):
        Path(shutil.copy(own / name, root / "member")).chmod(0o440)
    config = Path("docker/kubernetes/vault/config.toml").read_text()
    (root / "settings/config.toml").write_text(config.replace("ORGANISATION_ID", ORGANISATION).replace("0.0.0.0", ADDRESS))
    return token.strip()


def reported_key(node: subprocess.Popen[bytes], token: str) -> str:
    """Waits until the vault reports its status over TLS, and returns its key."""
    command = [str(program), "private", "status", "--json", "--rpc", f"https://{ADDRESS}:21000", "--vault-token", token]
    deadline = time.monotonic() + 120
    while True:
        answer = subprocess.run([*command, "--tls-ca", own / "certificate.pem"], capture_output=True, text=True, check=False)
        if ORGANISATION in answer.stdout:
            return str(json.JSONDecoder().raw_decode(answer.stdout)[0]["key"])
        assert node.poll() is None and time.monotonic() < deadline, (answer, (root / "node.log").read_text())
        time.sleep(0.2)


def main() -> None:
    things = yaml.safe_load_all(manifests.read_text())
    pod = next(thing for thing in things if thing["kind"] == "StatefulSet")["spec"]["template"]["spec"]
    prepare, container = pod["initContainers"][0], pod["containers"][0]
    mounts = [mount["mountPath"] for mount in prepare["volumeMounts"] + container["volumeMounts"]]
    for mount in mounts:
        Path(f"{root}{mount}").mkdir(parents=True, exist_ok=True)
    token = create_secret_and_config_maps()
    command = [re.sub(f"(?<!\\S)({'|'.join(mounts)})(?=/)", f"{root}\\1", part) for part in prepare["command"]]
    # The second run stands for a restart of the pod.
    for _ in range(2):
        subprocess.run(command, cwd=home, check=True)
    listen = ["--rpc-listen", f"{ADDRESS}:21000", "--p2p-listen", f"{ADDRESS}:21001"]
    with (root / "node.log").open("w") as log:
        node = subprocess.Popen([program, "node", "--home", home, *listen], stdout=log, stderr=log)
    try:
        assert reported_key(node, token) == json.loads(quorate("private", "key", "show", "--home", own, "--json"))["key"]
        port = next(port["containerPort"] for port in container["ports"] if port["name"] == "vault")
        socket.create_connection((ADDRESS, port), timeout=30).close()
        assert "/quorate/private" in mounts and (home / "private/vault/records.sqlite").exists()
    finally:
        node.terminate()
        node.wait(timeout=pod["terminationGracePeriodSeconds"])
    print("the vault starts with the key from its Secret, serves TLS and its port, and stores records on its own volume")


main()
