"""Tests the unmodified operator with Orrery's control API."""

import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from kubernetes import client, config, watch
from pytest_orrery import FaultWarning

HERE = Path(__file__).parent
BLOG = ("example.com", "v1", "default", "websites", "blog")
OPERATOR = "system:serviceaccount:default:operator"


def wait_for_ready(replicas: int) -> None:
    events = watch.Watch().stream(client.AppsV1Api().list_namespaced_deployment, "default", timeout_seconds=90)
    assert any(event["object"].status.ready_replicas == replicas for event in events)


def restarts() -> list[int]:
    pods = client.CoreV1Api().list_namespaced_pod("default", label_selector="website=blog").items
    return [pod.status.container_statuses[0].restart_count for pod in pods]


def operator_kubeconfig(folder: Path) -> str:
    """The operator has a user of its own, so that faults can spare the test."""
    core, metadata = client.CoreV1Api(), {"name": "operator"}
    core.create_namespaced_service_account("default", {"metadata": metadata})
    role = {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "cluster-admin"}
    subject = {"kind": "ServiceAccount", "namespace": "default", **metadata}
    client.RbacAuthorizationV1Api().create_cluster_role_binding({"metadata": metadata, "roleRef": role, "subjects": [subject]})
    token = core.create_namespaced_service_account_token("operator", "default", {"spec": {"audiences": []}}).status.token
    kubeconfig = yaml.safe_load(Path(os.environ["KUBECONFIG"]).read_text())
    kubeconfig["users"][0]["user"] = {"token": token}
    (folder / "kubeconfig").write_text(yaml.safe_dump(kubeconfig))
    return str(folder / "kubeconfig")


@pytest.fixture(scope="module", autouse=True)
def operator(orrery, tmp_path_factory):
    config.load_kube_config()
    orrery.save("empty")
    client.ApiextensionsV1Api().create_custom_resource_definition(yaml.safe_load((HERE / "crd.yaml").read_text()))
    orrery.settle()
    environment = {**os.environ, "KUBECONFIG": operator_kubeconfig(tmp_path_factory.mktemp("operator"))}
    command = [sys.executable, "-m", "kopf", "run", "--standalone", "--all-namespaces", HERE / "website_operator.py"]
    with subprocess.Popen(command, env=environment) as process:
        try:
            blog = {"apiVersion": "example.com/v1", "kind": "Website", "metadata": {"name": "blog"}, "spec": {"image": "blog:1"}}
            client.CustomObjectsApi().create_namespaced_custom_object(*BLOG[:-1], blog)
            wait_for_ready(2)
            orrery.settle()
            orrery.save("blog")
            yield
        finally:
            process.terminate()
    orrery.restore("empty")


@pytest.fixture(autouse=True)
def reset(orrery) -> None:
    orrery.restore("blog")
    orrery.settle()
    assert restarts() == [0, 0]
    assert client.BatchV1Api().list_namespaced_job("default").items == []


def test_a_day_of_an_hourly_cron_job(orrery) -> None:
    pod = {"restartPolicy": "Never", "containers": [{"name": "backup", "image": "backup", "command": ["echo", "done"]}]}
    spec = {"schedule": "@every 1h", "successfulJobsHistoryLimit": 100, "jobTemplate": {"spec": {"template": {"spec": pod}}}}
    client.BatchV1Api().create_namespaced_cron_job("default", {"metadata": {"name": "backup"}, "spec": spec})
    orrery.advance("24h1m")
    assert [job.status.succeeded for job in client.BatchV1Api().list_namespaced_job("default").items] == [1] * 24


def test_a_pod_that_crashes_is_restarted(orrery) -> None:
    orrery.inject("crash", kind="kill", podLabels="website=blog", container="web", count=1)
    orrery.settle()
    assert sorted(restarts()) == [0, 1]


@pytest.mark.parametrize(
    "fault",
    [{"kind": "api-conflict", "resource": "deployments"}, {"kind": "watch-lag", "resource": "websites", "delay": "1h"}],
    ids=["409s", "a stale watch"],
)
def test_a_website_is_scaled_once_a_fault_of_the_operator_has_ended(orrery, fault) -> None:
    orrery.inject("operator", user=OPERATOR, **fault)
    client.CustomObjectsApi().patch_namespaced_custom_object(*BLOG, {"spec": {"replicas": 3}})
    orrery.settle(quiet_period="1s")
    assert orrery.strikes("operator") > 0
    assert len(restarts()) == 2

    orrery.end("operator")
    wait_for_ready(3)


def test_a_fault_that_never_strikes_warns(orrery) -> None:
    orrery.inject("idle", kind="api-error", user=OPERATOR, resource="Website", verb="delete", count=1)
    with pytest.warns(FaultWarning, match="never struck"):
        assert orrery.end("idle") == 0
