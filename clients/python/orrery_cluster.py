"""Clusters with real containers: seed one, and give each pytest worker a fork through the fixture `worker_cluster`."""

import json
import os
import secrets
import shutil
import subprocess
import sys
import tempfile
import warnings
from collections.abc import Iterator, Sequence
from pathlib import Path

import pytest

from pytest_orrery import ClusterWarning, Control, _warn

# Carries the seeded cluster to the workers of pytest-xdist.
SHARED_VARIABLE = "ORRERY_SHARED_CLUSTER"


class CommandError(RuntimeError):
    """The `orrery` command is missing or has failed."""


class RealCluster(Control):
    """A cluster with real containers. It is removed by `close()`, or when this process exits or is killed."""

    def __init__(self, name: str, kubeconfig: str, snapshot: str | None) -> None:
        """Use `start_real_cluster`, `fork` or the fixture `worker_cluster`."""
        from kubernetes import client, config

        # The client copies its keys to files. In the cluster's directory, they do not outlast a killed run.
        settings = client.Configuration()
        config.load_kube_config(kubeconfig, client_configuration=settings, temp_file_path=os.path.dirname(kubeconfig))
        super().__init__(client.ApiClient(settings))
        self.name = name
        """Selects it on the command line: `orrery why --name NAME`."""
        self.kubeconfig = kubeconfig
        """The path of an administrator's kubeconfig, for kubectl, Helm or any client."""
        self._snapshot = snapshot

    def load_image(self, *sources: str | os.PathLike) -> None:
        """Loads images into the nodes. Each source is an archive file, or the name of an image in Docker or Podman."""
        _run("image load", f"--name={self.name}", "--", *sources)

    def save(self, name: str, *, volumes: bool = True) -> None:
        """Saves the objects and the files in volumes. `reset`, `fork` and `export` then use this snapshot."""
        super().save(name, volumes=volumes)
        self._snapshot = name

    def export(self, file: str | os.PathLike) -> None:
        """Writes the snapshot and its images to a file for `from_file`, replacing any file there. It has Secrets."""
        _run("snapshot export", f"--name={self.name}", "--images", "--force", "--", self._saved(), file)

    def reset(self) -> None:
        """Restores the snapshot, and returns when its pods are Ready again. Raises if they do not become Ready."""
        _warn(self._create("Restore", {"snapshot": self._saved(), "requireReady": True}), ClusterWarning)

    def fork(self) -> "RealCluster":
        """Starts an independent cluster from the snapshot, to which it can reset. This needs a user other than root."""
        return _fork(self.name, self._saved())

    def close(self) -> None:
        """Stops the cluster and deletes its data. It may be called again."""
        _run("down", self.name, "--remove")

    def __enter__(self) -> "RealCluster":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _saved(self) -> str:
        if self._snapshot is None:
            raise RuntimeError(f"cluster {self.name} has no snapshot yet: call save() first")
        return self._snapshot


def start_real_cluster(*, from_file: str | os.PathLike | None = None, flags: Sequence[str] = ()) -> RealCluster:
    """Starts an empty cluster, or the one that `export` has written to `from_file`. `flags` go to `orrery up`."""
    own = ["--ephemeral", "--detach", f"--owner={os.getpid()}", "--containers=runc"]
    own.append("--reset=config")  # An orrery.yaml in the working directory stays unread.
    source = [] if from_file is None else [f"--from={os.fspath(from_file)}"]
    started = _run("up", _new_name(), *own, *source, *flags)
    return RealCluster(started["name"], started["kubeconfig"], started.get("snapshot"))


class _Hooks:
    @pytest.hookspec(firstresult=True)
    def pytest_orrery_seed(self, config: pytest.Config) -> RealCluster | None:
        """Returns the saved cluster that `worker_cluster` forks. It is called once in a run, before any worker starts.

        Define it in the `conftest.py` of the root directory.
        """


def pytest_addhooks(pluginmanager: pytest.PytestPluginManager) -> None:
    pluginmanager.add_hookspecs(_Hooks)


def pytest_sessionstart(session: pytest.Session) -> None:
    config = session.config
    if hasattr(config, "workerinput") or config.option.collectonly:
        return
    cluster = config.hook.pytest_orrery_seed(config=config)
    if cluster is not None:
        config.add_cleanup(cluster.close)
        os.environ[SHARED_VARIABLE] = json.dumps({"name": cluster.name, "snapshot": cluster._saved()})


@pytest.fixture(scope="session")
def _worker_forks() -> Iterator[list[RealCluster]]:
    forks: list[RealCluster] = []
    yield forks
    for fork in forks:
        fork.close()


@pytest.fixture
def worker_cluster(_worker_forks: list[RealCluster]) -> RealCluster:
    """This worker's fork of the cluster from `pytest_orrery_seed`, in the saved state."""
    if _worker_forks:
        _worker_forks[0].reset()
    elif SHARED_VARIABLE in os.environ:
        shared = json.loads(os.environ[SHARED_VARIABLE])
        _worker_forks.append(_fork(shared["name"], shared["snapshot"]))
    else:
        pytest.fail("no cluster is shared: return one from pytest_orrery_seed() in the root conftest.py", pytrace=False)
    return _worker_forks[0]


def _fork(original: str, snapshot: str) -> RealCluster:
    flags = [f"--name={original}", "--volumes", f"--snapshot={snapshot}", f"--remove-with={os.getpid()}"]
    started = _run("fork", _new_name(), *flags)
    return RealCluster(started["name"], started["kubeconfig"], snapshot)


def _new_name() -> str:
    return f"test-{secrets.token_hex(4)}"


def _run(command: str, *args: str | os.PathLike) -> dict:
    """If the test run is killed, the command must still reach its cleanup: it has its own session, and no stderr pipe."""
    with tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace") as file:
        argv = [_program(), *command.split(), "--json", *args]
        done = subprocess.run(argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=file, start_new_session=True)
        file.seek(0)
        messages = file.read().strip()
    if done.returncode != 0:
        raise CommandError(f"orrery {command} failed (exit code {done.returncode}):\n{messages}")
    # pytest hides what a passing test prints, but not its warnings.
    for line in messages.splitlines():
        if line.startswith("orrery: "):
            warnings.warn(line.removeprefix("orrery: "), ClusterWarning, stacklevel=3)
        else:
            print(line, file=sys.stderr)
    return json.loads(done.stdout)


def _program() -> str:
    folders = [str(folder / "node_modules" / ".bin") for folder in (Path.cwd(), *Path.cwd().parents)]
    found = shutil.which("orrery", path=os.pathsep.join([*folders, *os.get_exec_path()]))
    if found is None:
        raise CommandError("orrery is not in node_modules/.bin of this directory or one above it, nor on PATH")
    return found
