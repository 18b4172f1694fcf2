from collections.abc import Callable
from pathlib import Path

import pytest
import yaml
from kopf.testing import KopfRunner
from kubernetes import client, config, watch

HERE = Path(__file__).parent
WEBSITES = ("example.com", "v1", "default", "websites")


def wait_for(lister: Callable, holds: Callable) -> None:
    events = watch.Watch().stream(lister, timeout_seconds=60)
    assert any(holds(event["object"]) for event in events)


@pytest.fixture(autouse=True)
def operator():
    config.load_kube_config()
    definitions = client.ApiextensionsV1Api()
    definitions.create_custom_resource_definition(yaml.safe_load((HERE / "crd.yaml").read_text()))
    wait_for(definitions.list_custom_resource_definition, lambda crd: crd.status.accepted_names.kind)
    with KopfRunner(["run", "--standalone", "--all-namespaces", str(HERE / "website_operator.py")]):
        yield


def test_a_website_has_as_many_ready_pods_as_it_asks_for() -> None:
    websites = client.CustomObjectsApi()
    deployments = client.AppsV1Api().list_deployment_for_all_namespaces
    blog = {"apiVersion": "example.com/v1", "kind": "Website", "metadata": {"name": "blog"}, "spec": {"image": "blog:1"}}

    websites.create_namespaced_custom_object(*WEBSITES, blog)
    wait_for(deployments, lambda one: one.metadata.name == "blog" and one.status.ready_replicas == 2)

    websites.patch_namespaced_custom_object(*WEBSITES, "blog", {"spec": {"replicas": 3}})
    wait_for(deployments, lambda one: one.metadata.name == "blog" and one.status.ready_replicas == 3)
