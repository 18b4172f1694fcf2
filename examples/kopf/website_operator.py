"""Keeps a Deployment for each Website."""

import kopf
from kubernetes import client


@kopf.on.create("example.com", "v1", "websites", backoff=2)
@kopf.on.update("example.com", "v1", "websites", backoff=2)
def apply_deployment(name: str, namespace: str, spec: kopf.Spec, **_: object) -> None:
    labels = {"website": name}
    pod = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "web", "image": spec["image"]}]}}
    deployment = {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": name},
        "spec": {"replicas": spec["replicas"], "selector": {"matchLabels": labels}, "template": pod},
    }
    kopf.adopt(deployment)
    client.AppsV1Api().patch_namespaced_deployment(
        name, namespace, deployment, field_manager="websites", _content_type="application/apply-patch+yaml"
    )
