import json
import os
import subprocess


def pytest_sessionstart() -> None:
    """Starts a cluster that ends with pytest. It comes before the tests' imports, because the client reads KUBECONFIG on import."""
    command = "npx --no-install orrery up --detach --ephemeral --port 0 --json"
    os.environ["KUBECONFIG"] = json.loads(subprocess.check_output(command.split()))["kubeconfig"]
