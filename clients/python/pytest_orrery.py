"""A client of Orrery's control API, and the pytest fixture `orrery` with it."""

import sys
import warnings
from datetime import datetime

import pytest

API = ("control.orrery.dev", "v1")
DIAGNOSIS_TIMEOUT_SECONDS = 30
IRREGULAR_PLURALS = {"Diagnosis": "diagnoses", "ServiceAddress": "serviceaddresses"}


class ClusterWarning(UserWarning):
    """A warning of the cluster or of the `orrery` command, such as a volume that a snapshot leaves out."""


class FaultWarning(ClusterWarning):
    """A fault has ended without a strike, or its resource is unknown."""


def _warn(response: dict, category: type[Warning] = FaultWarning) -> dict:
    for warning in response.get("status", {}).get("warnings", []):
        warnings.warn(warning, category, stacklevel=3)
    for notice in response.get("status", {}).get("notices", []):
        print(f"orrery: {notice}", file=sys.stderr)
    return response


class Control:
    """Controls one cluster. Each call lasts until the cluster has carried it out."""

    def __init__(self, api_client=None) -> None:
        """`api_client` is an administrator's `kubernetes.client.ApiClient`; by default that of `KUBECONFIG`."""
        # Not at the top: the client reads KUBECONFIG on import, and pytest loads plugins before conftest.py sets it.
        from kubernetes import client, config

        self._objects = client.CustomObjectsApi(api_client or config.new_client_from_config())

    def now(self) -> datetime:
        """The cluster's time, in whole seconds."""
        clock = self._objects.get_cluster_custom_object(*API, "clocks", "cluster")
        return datetime.fromisoformat(clock["status"]["now"])

    def advance(self, duration: str, *, wait_for_jobs: bool = False) -> None:
        """Lets a duration such as "6h" pass in the cluster, with its timers firing in order.

        With `wait_for_jobs`, the clock is held while the containers of Jobs run.
        """
        if wait_for_jobs:
            _warn(self._create("Advance", {"duration": duration, "waitForJobs": True}), ClusterWarning)
        else:
            self._create("Advance", {"duration": duration})

    def pause(self) -> None:
        self._objects.patch_cluster_custom_object(*API, "clocks", "cluster", {"spec": {"paused": True}})

    def resume(self) -> None:
        self._objects.patch_cluster_custom_object(*API, "clocks", "cluster", {"spec": {"paused": False}})

    def settle(self, quiet_period: str = "500ms", timeout: str = "1m") -> None:
        """Waits until no controller has work left."""
        self._create("Settle", {"quietPeriod": quiet_period, "timeout": timeout})

    def save(self, name: str, *, volumes: bool = False) -> None:
        """Saves all objects and the time as a snapshot, replacing any of that name.

        With `volumes`, it also saves the files in the volumes of real containers.
        """
        if volumes:
            _warn(self._create("Snapshot", {"replace": True, "volumes": True}, name), ClusterWarning)
        else:
            self._create("Snapshot", {"replace": True}, name)

    def restore(self, name: str) -> None:
        """Resets the cluster to a snapshot, and ends all faults that `inject` has begun."""
        _warn(self._create("Restore", {"snapshot": name}))

    def address(self, service: str, *, port: int | str = "", namespace: str = "default") -> str:
        """The "127.0.0.1:PORT" that leads from the host to the ready pods of a Service, also after a restore.

        `port` is a name or a number, by default the Service's only one. It needs real containers.
        """
        spec = {"namespace": namespace, "service": service, "port": str(port)}
        return self._create("ServiceAddress", spec)["status"]["address"]

    def inject(self, name: str, **fault: object) -> None:
        """Returns when the fault has begun. It has the fields of `orrery chaos inject`, and `kind`."""
        _warn(self._create("Fault", fault, name))

    def strikes(self, name: str) -> int:
        """How many requests, events or containers a fault has affected."""
        return _warn(self._objects.get_cluster_custom_object(*API, "faults", name))["status"]["strikes"]

    def end(self, name: str) -> int:
        """Ends the fault and returns its strikes. Emits a `FaultWarning` if there were none."""
        return _warn(self._objects.delete_cluster_custom_object(*API, "faults", name))["status"]["strikes"]

    def problems(self, namespace: str = "") -> str:
        """What is wrong in a namespace, by default in the whole cluster, as `orrery why` prints it."""
        diagnosis = self._create("Diagnosis", {"namespace": namespace}, _request_timeout=DIAGNOSIS_TIMEOUT_SECONDS)
        return diagnosis["status"]["text"]

    def _create(self, kind: str, spec: dict, name: str = "", **options: object) -> dict:
        body = {"apiVersion": "/".join(API), "kind": kind, "metadata": {"name": name}, "spec": spec}
        plural = IRREGULAR_PLURALS.get(kind, f"{kind.lower()}s")
        return self._objects.create_cluster_custom_object(*API, plural, body, **options)


@pytest.fixture(scope="session")
def orrery() -> Control:
    """The control API of the cluster in `KUBECONFIG`."""
    return Control()


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item):
    """Adds the cluster's problems to the report of a failed test with one of our fixtures, before they clean up."""
    report = (yield).get_result()
    fixtures = getattr(item, "funcargs", None) or {}
    control = fixtures.get("worker_cluster", fixtures.get("orrery"))
    if not report.failed or not isinstance(control, Control):
        return
    try:
        text = control.problems()
    except Exception as error:  # It must not replace the test's own failure.
        text = f"The cluster could not be diagnosed: {error}"
    if hasattr(report.longrepr, "addsection"):  # Unlike the report's sections, these also reach JUnit files.
        report.longrepr.addsection("orrery why", text)
    else:
        report.sections.append(("orrery why", text))
