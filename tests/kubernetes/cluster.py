"""Starts the programs of a Kubernetes cluster on this machine, and calls kubectl and Helm for it."""

import json
import os
import secrets
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

CHART = Path(__file__).resolve().parents[2] / "docker/helm/quorate"
NAMESPACE = "banks"
SERVICE_ADDRESSES = "10.96.0.0/24"


def run(*command: object, stdin: str = "") -> str:
    """Runs a command, and returns its output. The error of a failed command includes what it printed."""
    done = subprocess.run(list(map(str, command)), input=stdin, capture_output=True, text=True, check=False, timeout=600)
    if done.returncode:
        raise RuntimeError(f"{' '.join(map(str, command))}: {done.stdout}{done.stderr}")
    return done.stdout


def until(what: str, holds: Callable[[], object], seconds: float = 300) -> None:
    """Waits until a condition holds. A command that fails meanwhile counts as a condition that does not."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            if last := holds():
                print(what, flush=True)
                return
        except RuntimeError as error:
            last = error
        assert time.monotonic() < deadline, f"not within {seconds} s: {what}. The last result was: {last}"
        time.sleep(0.5)


class Cluster:
    """An API server with its etcd. `$KUBECONFIG` must name a file in the directory."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.kubeconfig = Path(os.environ["KUBECONFIG"])
        assert self.kubeconfig.parent == directory, "run tests/kubernetes/helm.sh"
        self.processes: dict[str, subprocess.Popen[bytes]] = {}

    def start(self, program: str, *arguments: object) -> None:
        """Starts a program of the cluster, with its log in the directory."""
        with (self.directory / f"{program}.log").open("w") as log:
            self.processes[program] = subprocess.Popen([program, *map(str, arguments)], stdout=log, stderr=log)

    def stop(self) -> None:
        """Stops the programs, and prints the end of the log of each one that has ended by itself."""
        for program, process in reversed(self.processes.items()):
            if process.poll() is not None:
                print(f"{program} has ended:", (self.directory / f"{program}.log").read_text()[-2000:])
            process.kill()
            process.wait()

    def start_api_server(self) -> None:
        """Starts the API server, with a namespace that admits only pods of the `restricted` security standard."""
        port, directory, token = int(os.environ.get("QUORATE_TEST_PORT", "21400")), self.directory, secrets.token_hex()
        etcd, peers = f"http://127.0.0.1:{port + 1}", f"http://127.0.0.1:{port + 2}"
        self.start(
            "etcd",
            f"--data-dir={directory}/etcd",
            f"--listen-client-urls={etcd}",
            f"--advertise-client-urls={etcd}",
            f"--listen-peer-urls={peers}",
            f"--initial-advertise-peer-urls={peers}",
            f"--initial-cluster=default={peers}",
        )
        run("openssl", "genrsa", "-out", directory / "accounts.key", 2048)
        (directory / "tokens.csv").write_text(f"{token},admin,admin,system:masters\n")
        self.start(
            "kube-apiserver",
            f"--etcd-servers={etcd}",
            "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1",
            "--endpoint-reconciler-type=none",
            f"--secure-port={port}",
            f"--cert-dir={directory}",
            f"--token-auth-file={directory}/tokens.csv",
            f"--service-account-key-file={directory}/accounts.key",
            f"--service-account-signing-key-file={directory}/accounts.key",
            "--service-account-issuer=test",
            f"--service-cluster-ip-range={SERVICE_ADDRESSES}",
            "--kubelet-preferred-address-types=InternalIP",
        )
        server = {"server": f"https://127.0.0.1:{port}", "certificate-authority": f"{directory}/apiserver.crt"}
        config = {
            "apiVersion": "v1",
            "kind": "Config",
            "current-context": "test",
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test", "namespace": NAMESPACE}}],
            "clusters": [{"name": "test", "cluster": server}],
            "users": [{"name": "test", "user": {"token": token}}],
        }
        self.kubeconfig.write_text(json.dumps(config))
        until("the API server is ready", lambda: run("kubectl", "get", "--raw", "/readyz"))
        labels = {f"pod-security.kubernetes.io/{mode}": "restricted" for mode in ("enforce", "warn")}
        apply({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": NAMESPACE, "labels": labels}})


def apply(thing: dict[str, Any]) -> None:
    """Creates or updates an object."""
    run("kubectl", "apply", "--filename", "-", stdin=json.dumps(thing))


def get(*what: str) -> Any:
    """Returns an object or a list of objects."""
    return json.loads(run("kubectl", "get", *what, "--output", "json"))


def helm(verb: str, release: str, values: dict[str, Any], *options: str) -> str:
    """Runs a Helm command on the chart."""
    return run("helm", verb, release, CHART, "--values", "-", *options, stdin=json.dumps(values))
