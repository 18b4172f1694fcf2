"""Usage: main.py IMAGE SCRIPT. Runs the shell script with a cluster's kubeconfig on standard input."""
import subprocess
import sys

from testcontainers.core.container import DockerContainer
from testcontainers.core.wait_strategies import LogMessageWaitStrategy

image, script = sys.argv[1:]

cluster = DockerContainer(image).with_exposed_ports(6443).with_kwargs(
    cap_add=["SYS_ADMIN", "NET_ADMIN", "SYS_PTRACE"],
    security_opt=["seccomp=unconfined", "apparmor=unconfined"],
    device_cgroup_rules=["c 10:200 rwm"],
).waiting_for(LogMessageWaitStrategy("Orrery is ready")).start()
kubeconfig = cluster.exec("cat .orrery/kubeconfig").output.decode()
kubeconfig = kubeconfig.replace(":6443", f":{cluster.get_exposed_port(6443)}")

try:
    subprocess.run(["sh", "-ec", script, "sh", cluster.get_wrapped_container().id], input=kubeconfig, text=True, check=True)
finally:
    cluster.stop()
