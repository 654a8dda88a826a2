"""Holds rendered manifests against Kubernetes' schemas, and against what schemas cannot say.

    check.py FILE...     from the root of the checkout; each FILE is a network of its own
"""
import re
import sys
from collections import Counter
from pathlib import Path

import kubernetes_validate
import yaml

VERSIONS = ["1.25", kubernetes_validate.latest_version()]
VARIABLES = set(re.findall(r'env = "(QUORATE_\w+)"', Path("node/commands/operator/src/node/arguments.rs").read_text()))
# What an operator makes first, by the commands that are written down.
COMMANDS = Path("docs/operating/kubernetes.md").read_text() + Path("docker/kubernetes/four/kustomization.yaml").read_text()
BROUGHT = re.findall(r"kubectl create (?:secret generic|configmap) (\S+)", COMMANDS)


class Network:
    def __init__(self, objects):
        self.objects = objects
        self.sets = self.of("StatefulSet")
        self.services = self.of("Service")
        self.labels = {name: spec["template"]["metadata"]["labels"] for name, spec in self.sets.items()}
        self.ports = {
            name: {port["name"]: port["containerPort"] for port in spec["template"]["spec"]["containers"][0]["ports"]}
            for name, spec in self.sets.items()
        }

    def of(self, kind):
        return {thing["metadata"]["name"]: thing["spec"] for thing in self.objects if thing["kind"] == kind}

    def chosen(self, selector):
        wanted = selector.get("matchLabels", selector).items()
        return {name for name, labels in self.labels.items() if wanted <= labels.items()}

    def is_all(self, selector):
        return self.chosen(selector) == set(self.sets)


def schemas(network):
    for version in VERSIONS:
        for thing in network.objects:
            try:
                kubernetes_validate.validate(thing, version, strict=True)
            except kubernetes_validate.ValidationError as error:
                where = "/".join(map(str, error.path))
                yield f"{thing['kind']} {thing['metadata']['name']}, Kubernetes {version}: {where}: {error.message}"


def pods(network):
    for name, spec in network.sets.items():
        pod = spec["template"]["spec"]
        if network.chosen(spec["selector"]) != {name} or spec["replicas"] != 1:
            yield f"{name} is not one pod of its own"
        if spec.get("podManagementPolicy") != "Parallel":
            yield f"{name}: a pod that is never ready would not be replaced"
        if name not in network.chosen(network.services.get(spec["serviceName"], {}).get("selector", {"no": "service"})):
            yield f"{name} is not behind its service {spec['serviceName']}"
        if not all(network.is_all(spread["labelSelector"]) for spread in pod.get("topologySpreadConstraints", [])):
            yield f"{name} is not kept apart from all others"
        if "serviceAccountName" in pod:
            yield f"{name} has a service account that nobody makes"
        for container in pod["initContainers"] + pod["containers"]:
            yield from (f"{name}: {problem}" for problem in variables(container))
            for probe in ("startupProbe", "livenessProbe", "readinessProbe"):
                if probe in container and container[probe]["httpGet"]["port"] not in network.ports[name]:
                    yield f"{name}: the {probe} asks at a port that is not there"


def variables(container):
    before = set()
    for variable in container.get("env", []):
        name = variable["name"]
        if name.startswith("QUORATE_") and name not in VARIABLES:
            yield f"the program does not know {name}"
        # Kubernetes puts in only what stands before.
        if not set(re.findall(r"\$\((\w+)\)", variable.get("value", ""))) <= before:
            yield f"{name} uses a variable that is not set before it"
        before.add(name)


def volumes(network):
    """A key or a vote record in two pods would be two votes."""
    used = Counter()
    for name, spec in network.sets.items():
        brought = {text.replace("$bank", network.labels[name].get("member", "")) for text in BROUGHT}
        used.update(f"claim {claim['metadata']['name']}-{name}-0" for claim in spec["volumeClaimTemplates"])
        for volume in spec["template"]["spec"]["volumes"]:
            secret = volume.get("secret", {}).get("secretName")
            used.update([f"secret {secret}"] if secret else [])
            if "persistentVolumeClaim" in volume:
                used[f"claim {volume['persistentVolumeClaim']['claimName']}"] += 1
            source = secret or volume.get("configMap", {}).get("name")
            if source and source not in brought:
                yield f"{name}: no command that is written down makes {source}"
    yield from (f"{count} pods have the {what}" for what, count in used.items() if count > 1)


def services(network):
    for pod, ports in network.ports.items():
        always = {
            port["name"]
            for spec in network.services.values() if spec.get("publishNotReadyAddresses") and pod in network.chosen(spec["selector"])
            for port in spec["ports"]
        }
        yield from (f"{pod}: nobody reaches {port} while it is not ready" for port in set(ports) - always)
    for name, spec in network.services.items():
        behind = network.chosen(spec["selector"])
        if len(behind) != 1:
            yield f"service {name} has {len(behind)} pods behind it"
        for port in spec["ports"]:
            if any(network.ports[pod].get(port["name"]) != port["port"] for pod in behind):
                yield f"service {name}: {port} is not a port of the container"


def policies(network):
    reachable = {name: set() for name in network.sets}
    for name, spec in network.of("NetworkPolicy").items():
        for rule in spec["ingress"]:
            for pod in network.chosen(spec["podSelector"]):
                reachable[pod].update(port["port"] for port in rule["ports"])
            if not all(network.is_all(peer["podSelector"]) for peer in rule.get("from", []) if "podSelector" in peer):
                yield f"policy {name} keeps validators from each other"
    for pod, ports in reachable.items():
        if ports != set(network.ports[pod].values()):
            yield f"{pod} has the ports {network.ports[pod]}, and the policies open {ports}"


def budgets(network):
    faulty, found = (len(network.sets) - 1) // 3, network.of("PodDisruptionBudget")
    if faulty and not found:
        yield "nothing keeps more than f validators from being drained"
    for name, spec in found.items():
        if not network.is_all(spec["selector"]) or spec["maxUnavailable"] != faulty:
            yield f"budget {name} is not f = {faulty} of all"
        if spec["selector"]["matchLabels"].items() <= {"app": "quorate"}.items():
            yield f"budget {name} counts observers, which do not vote"


failed = False
for path in map(Path, sys.argv[1:]):
    network = Network(list(yaml.safe_load_all(path.read_text())))
    checks = (schemas, pods, volumes, services, policies, budgets)
    found = [problem for check in checks for problem in check(network)]
    print(f"{path.stem}: {len(network.objects)} objects, {len(found)} problems", *found, sep="\n  ")
    failed |= bool(found) or not network.sets
sys.exit(failed)
