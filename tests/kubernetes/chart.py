"""Installs and upgrades the chart with many values on a real API server, which runs no pods.

    chart.py DIRECTORY     called by helm.sh
"""

import sys
from pathlib import Path
from typing import Any

from cluster import CHART, Cluster, apply, get, helm, run

DOCKER = CHART.parents[1]
RELEASES: dict[str, dict[str, Any]] = {
    "plain": {},
    "everything": {
        "image": {"repository": "registry.example/quorate", "tag": "0.6.0", "pullSecrets": [{"name": "registry"}]},
        "secrets": {"keys": "keys", "files": ["tokens", "certificate"]},
        "config": 'name = "a \\"quoted\\" {{ name }}"\ntls_certificate = "secrets/tls.crt"\n',
        "env": {"QUORATE_RETAIN_BLOCKS": "1000000", "QUORATE_SIGNER": "tls://signer:26603"},
        "api": {"tls": True, "clientCertificates": True, "hosts": ["bank.example"], "ethereum": True},
        "peers": {"annotations": {"bank.example/internal": "true"}},
        "storage": {"className": "fast"},
        "vault": {"enabled": True},
        "nodeSelector": {"pool": "ledger"},
        "tolerations": [{"key": "ledger", "operator": "Exists"}],
        "indexer": {"enabled": True, "env": {"QUORATE_TLS_CA": "/secrets/ca.pem"}},
        "backup": {"enabled": True},
        "monitoring": {"serviceMonitor": True, "alerts": True, "dashboards": True, "labels": {"release": "prometheus"}},
    },
    "observer": {
        "role": "observer",
        "configMap": "own",
        "peers": {"serviceType": "none"},
        "podSecurityContext": {"runAsUser": None, "runAsGroup": None, "fsGroup": None},
        "backup": {"enabled": True},
    },
}


def define_operator_kinds() -> None:
    """Defines the Prometheus Operator's two kinds, without their schemas."""
    group = "monitoring.coreos.com"
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    for kind in ("ServiceMonitor", "PrometheusRule"):
        plural = f"{kind.lower()}s"
        spec = {
            "group": group,
            "scope": "Namespaced",
            "names": {"kind": kind, "plural": plural},
            "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}],
        }
        metadata = {"name": f"{plural}.{group}"}
        apply({"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": metadata, "spec": spec})
        run("kubectl", "wait", "--for=condition=Established", "--timeout=120s", f"crd/{plural}.{group}")


def check_releases() -> None:
    # A pod that the security standard forbids is only a warning for its StatefulSet.
    strict = ("kubectl", "apply", "--dry-run=server", "--validate=strict", "--warnings-as-errors")
    for release, values in RELEASES.items():
        run(*strict, "--filename", "-", stdin=helm("template", release, values))
        helm("install", release, values)
        helm("upgrade", release, {**values, "image": {"tag": "next"}})
    for overlay in ("member", "four", "vault"):
        run(*strict, "--kustomize", DOCKER / "kubernetes" / overlay)

    pods = [node["spec"]["template"]["metadata"]["labels"] for node in get("statefulsets")["items"]]
    for service in get("services")["items"]:
        selected = [labels for labels in pods if service["spec"]["selector"].items() <= labels.items()]
        assert len(selected) == 1, service["metadata"]["name"]
    claims = [volume["persistentVolumeClaim"]["claimName"] for volume in job_of("observer-backup")["volumes"]]
    assert claims == ["home-observer-observer-0", "observer-backups"], claims
    assert get("configmap/everything-config")["data"]["config.toml"] == RELEASES["everything"]["config"]
    dashboards = {f"quorate-{path.name}": path.read_text() for path in (DOCKER / "grafana/dashboards").iterdir()}
    assert get("configmap/everything-dashboards")["data"] == dashboards
    rules = [rule for group in get("prometheusrule/everything-alerts")["spec"]["groups"] for rule in group["rules"]]
    assert len(rules) == (DOCKER / "prometheus/alerts.yml").read_text().count("- alert:")


def check_backups() -> None:
    node = get("statefulset/everything-validator")["spec"]["template"]["spec"]
    assert job_of("everything-backup")["securityContext"]["seLinuxOptions"] == node["securityContext"]["seLinuxOptions"]
    assert "seLinuxOptions" not in job_of("observer-backup")["securityContext"], "OpenShift rejects another level than its own"
    schedules = [job["spec"]["schedule"] for job in get("cronjobs")["items"]]
    assert len(set(schedules)) == len(schedules) == 2, schedules


def job_of(cron_job: str) -> Any:
    return get(f"cronjob/{cron_job}")["spec"]["jobTemplate"]["spec"]["template"]["spec"]


def check_mistakes() -> None:
    mistakes: list[tuple[dict[str, Any], str]] = [
        ({"replicas": 2}, "replicas"),
        ({"role": "validater"}, "role"),
        ({"backup": {"keep": 0}}, "keep"),
        ({"config": "history = true", "configMap": "own"}, "either config or configMap"),
        ({"config": 'history = true\ntls_certificate = "secrets/tls.crt"'}, "set api.tls"),
        ({"indexer": {"enabled": True}}, "the indexer would send its token"),
        ({"monitoring": {"serviceMonitor": True}}, "Prometheus would send its token"),
    ]
    for values, named in mistakes:
        try:
            helm("template", "mistake", values)
        except RuntimeError as error:
            assert named in str(error), error
        else:
            raise AssertionError(f"the chart accepts {values}")


def main() -> None:
    cluster = Cluster(Path(sys.argv[1]))
    try:
        cluster.start_api_server()
        define_operator_kinds()
        check_releases()
        check_backups()
        check_mistakes()
    finally:
        cluster.stop()
    print(f"the API server accepts {len(RELEASES)} releases of the chart, their upgrades and the Kustomize manifests")


main()
