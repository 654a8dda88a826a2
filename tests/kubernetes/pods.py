"""Runs the chart's pods as the manual describes, in a cluster of one machine with a kubelet, containerd and kube-proxy.

    pods.py DIRECTORY PROGRAM     called by helm.sh, in new network, mount and process namespaces

dnsmasq stands in for CoreDNS. The bridge plugin enforces no network policies.
"""

import json
import shutil
import signal
import sys
from pathlib import Path
from typing import Any

from cluster import (
    CHART,
    NAMESPACE,
    SERVICE_ADDRESSES,
    Cluster,
    apply,
    get,
    helm,
    run,
    until,
)

work, program = Path(sys.argv[1]), Path(sys.argv[2])
MACHINE, POD_ADDRESSES = "10.244.0.1", "10.244.0.0/24"
BANKS = ["bank-a", "bank-b", "bank-c", "bank-d"]
SMALL = {"requests": {"cpu": "10m", "memory": "64Mi"}}
COMMON = {"image": {"repository": "quorate-chart-test"}, "peers": {"serviceType": "ClusterIP"}, "resources": SMALL}


def isolate() -> None:
    """Gives the cluster its network, and keeps its programs from changing this machine's directories and kernel settings."""
    for directory in ("/run", "/var/lib", "/var/log"):
        run("mount", "-t", "tmpfs", "none", directory)
    # The kubelet would set these for the whole machine, so it gets files of its own.
    kernel = ("kernel/panic", "kernel/panic_on_oops", "kernel/keys/root_maxkeys", "kernel/keys/root_maxbytes")
    for setting in (*kernel, "vm/overcommit_memory", "vm/panic_on_oom"):
        run("mount", "--bind", shutil.copy(f"/proc/sys/{setting}", work), f"/proc/sys/{setting}")
    run("ip", "link", "set", "lo", "up")
    run("ip", "link", "add", "pods", "up", "type", "bridge")
    run("ip", "address", "add", f"{MACHINE}/24", "dev", "pods")
    run("ip", "route", "add", SERVICE_ADDRESSES, "dev", "pods")


def start_machine(cluster: Cluster) -> None:
    (work / "cni").mkdir()
    addresses = {"type": "host-local", "subnet": POD_ADDRESSES, "routes": [{"dst": SERVICE_ADDRESSES}]}
    bridge = {"type": "bridge", "bridge": "pods", "isGateway": True, "hairpinMode": True, "ipam": addresses}
    (work / "cni/pods.conflist").write_text(json.dumps({"cniVersion": "0.4.0", "name": "pods", "plugins": [bridge]}))
    (work / "containerd.toml").write_text(f"""version = 2
root = "{work}/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "docker.io/library/quorate-pause:latest"
restrict_oom_score_adj = true
cni = {{ bin_dir = "/usr/lib/cni", conf_dir = "{work}/cni" }}
""")
    cluster.start("containerd", "--config", work / "containerd.toml")
    until("containerd has the images", lambda: run("ctr", "--namespace", "k8s.io", "images", "import", work / "images.tar"))
    kubelet = {
        "apiVersion": "kubelet.config.k8s.io/v1beta1",
        "kind": "KubeletConfiguration",
        "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
        "authorization": {"mode": "AlwaysAllow"},
        "clusterDNS": [MACHINE],
        "resolvConf": "",
        "cgroupsPerQOS": False,
        "enforceNodeAllocatable": [],
        "failSwapOn": False,
        "evictionHard": {"memory.available": "1Mi"},
        "imageGCHighThresholdPercent": 100,
        "syncFrequency": "5s",
    }
    (work / "kubelet.json").write_text(json.dumps(kubelet))
    access = f"--kubeconfig={cluster.kubeconfig}"
    cluster.start("kube-controller-manager", access, "--leader-elect=false", "--secure-port=0")
    cluster.start("kube-scheduler", access, "--leader-elect=false", "--secure-port=0")
    cluster.start("kubelet", access, f"--config={work}/kubelet.json", f"--node-ip={MACHINE}", "--hostname-override=machine")
    cluster.start("kube-proxy", access, "--hostname-override=machine", "--conntrack-max-per-core=0", "--masquerade-all")
    (work / "hosts").touch()
    only_hosts = ("--conf-file=/dev/null", "--no-resolv", "--no-hosts", f"--addn-hosts={work}/hosts")
    cluster.start("dnsmasq", "--no-daemon", "--bind-interfaces", f"--listen-address={MACHINE}", *only_hosts)
    until("the machine is ready", lambda: run("kubectl", "wait", "--for=condition=Ready", "node/machine"))
    on_machine = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["machine"]}]}
    for number in range(6):
        (work / f"volume-{number}").mkdir()
        spec = {
            "capacity": {"storage": "100Gi"},
            "accessModes": ["ReadWriteOnce"],
            "local": {"path": f"{work}/volume-{number}"},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [on_machine]}},
        }
        apply({"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": f"volume-{number}"}, "spec": spec})


def publish_services(cluster: Cluster) -> None:
    addresses = {service["metadata"]["name"]: service["spec"]["clusterIP"] for service in get("services")["items"]}
    (work / "hosts").write_text("".join(f"{ip} {name} {name}.{NAMESPACE}\n" for name, ip in addresses.items() if ip != "None"))
    cluster.processes["dnsmasq"].send_signal(signal.SIGHUP)


def quorate(*arguments: object) -> str:
    return run(program, *arguments).strip()


def store_secret(name: str, *sources: str) -> None:
    apply(json.loads(run("kubectl", "create", "secret", "generic", name, *sources, "--dry-run=client", "--output=json")))


def in_node(pod: str, *command: str) -> str:
    return run("kubectl", "exec", pod, "-c", "node", "--", *command)


def hand_over(home: Path, bank: str) -> None:
    pod = f"{bank}-validator-0"
    until(f"{pod} waits for its vote log", lambda: "Waiting" in run("kubectl", "logs", pod, "-c", "prepare"))
    run(CHART.parents[1] / "kubernetes/hand-over.sh", home, pod, "--namespace", NAMESPACE)


def access(release: str, token: str) -> list[str]:
    return ["--rpc", f"http://{get(f'service/{release}-rpc')['spec']['clusterIP']}:26600", "--token", token, "--allow-http-token"]


def status(release: str, token: str) -> Any:
    return json.loads(quorate("query", "status", "--json", *access(release, token)))


def rejects(pod: str, *token: str) -> bool:
    try:
        in_node(pod, "quorate", "query", "status", "--json", *token)
    except RuntimeError as error:
        return "unauthenticated" in str(error)
    return False


def install(cluster: Cluster, account: str, token: str) -> None:
    """Installs four validators and an observer with the indexer. bank-d gets no tokens."""
    for bank in BANKS:
        quorate("keys", "new", "--home", work / bank, "--name", bank, "--address", f"{bank}-peers:26601")
        store_secret(f"{bank}-keys", *(f"--from-file={work}/{bank}/keys/{kind}.json" for kind in ("consensus", "network")))
    quorate("keys", "new", "--observer", "--home", work / "audit")
    store_secret("audit-keys", f"--from-file={work}/audit/keys")
    observer = json.loads((work / "audit/keys/network.json").read_text())["public"]
    cards = [work / bank / "card.json" for bank in BANKS]
    quorate("genesis", "merge", *cards, "--account", f"{account}=1000", "--out", work / "genesis.json")
    run("kubectl", "create", "configmap", "genesis", f"--from-file={work}/genesis.json")
    for release in (*BANKS[:3], "audit"):
        store_secret(f"{release}-files", f"--from-file={work}/tokens/tokens.toml")
    store_secret("audit-indexer", "--from-literal=database=/dev/shm/index.sqlite", f"--from-literal=token={token}")
    admit = {**COMMON, "config": f'peers = ["{observer}"]'}
    helm("install", "bank-a", {**admit, "backup": {"enabled": True, "keep": 1, "resources": SMALL}})
    helm("install", "bank-b", {**admit, "podSecurityContext": {"runAsUser": 54321, "runAsGroup": 777, "fsGroup": 888}})
    helm("install", "bank-c", admit)
    helm("install", "bank-d", admit)
    indexer = {"indexer": {"enabled": True}, "api": {"allowHttpToken": True}}
    helm("install", "audit", {**COMMON, "role": "observer", "peers": {"serviceType": "none"}, **indexer})
    publish_services(cluster)
    for bank in BANKS:
        hand_over(work / bank, bank)


def back_up() -> None:
    for job in ("first", "second"):
        run("kubectl", "create", "job", job, "--from=cronjob/bank-a-backup")
        run("kubectl", "wait", "--for=condition=Complete", "--timeout=300s", f"job/{job}")
    (backup,) = work.glob("volume-*/*.backup")
    quorate("backup", "verify", "--from", backup, "--genesis", work / "genesis.json")
    print("the backup job keeps one verified backup")


def rotate(token: str) -> None:
    home, pod = work / "renewed", "bank-b-validator-0"
    in_node(pod, "touch", "/quorate/data/kept")
    home.mkdir()
    shutil.copy(work / "genesis.json", home)
    run("kubectl", "scale", "statefulset", "bank-b-validator", "--replicas", 0)
    run("kubectl", "wait", "--for=delete", "--timeout=300s", f"pod/{pod}")
    keys = ("--identity", work / "bank-b/keys/identity.json", "--key", work / "account.json")
    quorate("validator", "renew", "--home", home, *keys, *access("bank-a", token))
    run("kubectl", "delete", "secret", "bank-b-keys")
    store_secret("bank-b-keys", f"--from-file={home}/keys")
    run("kubectl", "scale", "statefulset", "bank-b-validator", "--replicas", 1)
    hand_over(home, "bank-b")
    until("bank-b votes with its new keys", lambda: (now := status("bank-b", token))["voting"] and now["epoch"] == 1)
    in_node(pod, "test", "-e", "/quorate/data/kept")
    assert rejects(pod), "the rotation has opened the API"


def use(cluster: Cluster) -> None:
    account = json.loads(quorate("keys", "account", "--out", work / "account.json", "--json"))["address"]
    (work / "tokens").mkdir()
    token, leaving = (quorate("token", "add", name, "--read", "--submit", "--home", work / "tokens") for name in ("app", "leaving"))
    install(cluster, account, token)
    until("all pods are ready", lambda: run("kubectl", "wait", "--for=condition=Ready", "pods", "--all"))
    until("bank-a is reachable", lambda: status("bank-a", token))
    quorate("tx", "transfer", "--key", work / "account.json", "--to", account, "--amount", 5, "--wait", *access("bank-a", token))
    until("the observer has the transfer", lambda: status("audit", token)["height"] >= 1)
    database = ("kubectl", "exec", "deployment/audit-indexer", "--", "sh", "-c")
    until("the indexer has the transfer", lambda: run(*database, "grep -l -i transfer /dev/shm/index.sqlite*"))
    assert rejects("bank-d-validator-0"), "a node without tokens is open"
    assert in_node("bank-b-validator-0", "id", "-u").strip() == "54321"
    back_up()
    rotate(token)
    assert not rejects("bank-a-validator-0", "--token", leaving)
    quorate("token", "remove", "leaving", "--home", work / "tokens")
    store_secret("bank-a-files", f"--from-file={work}/tokens/tokens.toml")
    until("a change of the Secret revokes a token", lambda: rejects("bank-a-validator-0", "--token", leaving))


def main() -> None:
    isolate()
    cluster = Cluster(work)
    try:
        cluster.start_api_server()
        start_machine(cluster)
        try:
            use(cluster)
        except BaseException:
            print(run("kubectl", "get", "pods"), run("kubectl", "get", "events", "--field-selector=type=Warning"))
            print(run("kubectl", "logs", "--selector=app", "--all-containers", "--prefix", "--ignore-errors", "--tail=5"))
            raise
        finally:
            # Only containerd removes the containers' control groups.
            run("kubectl", "delete", "statefulsets,deployments,jobs,pods", "--all", "--timeout=120s")
    finally:
        cluster.stop()


main()
