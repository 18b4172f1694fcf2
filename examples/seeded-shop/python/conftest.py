import os
import subprocess
from pathlib import Path

from orrery_cluster import start_real_cluster

SHOP = Path(__file__).parent.parent
FILE = SHOP / "shop.snapshot"


def pytest_orrery_seed():
    if FILE.exists():
        return start_real_cluster(from_file=FILE)
    cluster = start_real_cluster()
    cluster.load_image(SHOP / "shop.tar")
    subprocess.run(["sh", "-e", SHOP / "seed.sh"], env={**os.environ, "KUBECONFIG": cluster.kubeconfig}, check=True)
    cluster.save("seeded")
    cluster.export(FILE)
    return cluster
