import os
from urllib.request import Request, urlopen

SEEDED = "100 orders, 5050 cents"


def orders(cluster, method):
    """Sends one request to the shop, without a retry."""
    with urlopen(Request(f"http://{cluster.address('shop')}/cgi-bin/orders", method=method), timeout=60) as response:
        return response.read().decode().strip()


def test_adds_an_order(worker_cluster):
    assert orders(worker_cluster, "GET") == SEEDED
    assert orders(worker_cluster, "POST") == "101 orders, 6049 cents"


def test_cancels_all_orders(worker_cluster):
    assert orders(worker_cluster, "GET") == SEEDED
    assert orders(worker_cluster, "DELETE") == "0 orders, 0 cents"


def test_has_the_seeded_orders_after_each_reset(worker_cluster):
    for _ in range(int(os.environ.get("RESETS", 2))):
        assert orders(worker_cluster, "DELETE") == "0 orders, 0 cents"
        worker_cluster.reset()
        assert orders(worker_cluster, "GET") == SEEDED
    assert orders(worker_cluster, "DELETE") == "0 orders, 0 cents"
