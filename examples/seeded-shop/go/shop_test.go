package shop

import (
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"

	"orrery.dev/control"
)

const seeded = "100 orders, 5050 cents"

func TestAddsAnOrder(t *testing.T) {
	t.Parallel()
	cluster := shared.WorkerCluster(t)
	expectOrders(t, cluster, "GET", seeded)
	expectOrders(t, cluster, "POST", "101 orders, 6049 cents")
}

func TestCancelsAllOrders(t *testing.T) {
	t.Parallel()
	cluster := shared.WorkerCluster(t)
	expectOrders(t, cluster, "GET", seeded)
	expectOrders(t, cluster, "DELETE", "0 orders, 0 cents")
}

func TestHasTheSeededOrdersAfterEachReset(t *testing.T) {
	t.Parallel()
	cluster := shared.WorkerCluster(t)
	resets, err := strconv.Atoi(os.Getenv("RESETS"))
	if err != nil {
		resets = 2
	}
	for range resets {
		expectOrders(t, cluster, "DELETE", "0 orders, 0 cents")
		check(t, cluster.Reset(t.Context()))
		expectOrders(t, cluster, "GET", seeded)
	}
	expectOrders(t, cluster, "DELETE", "0 orders, 0 cents")
}

// expectOrders sends one request to the shop, without a retry.
func expectOrders(t *testing.T, cluster *control.RealCluster, method, want string) {
	t.Helper()
	address, err := cluster.Address(t.Context(), "default", "shop", "")
	check(t, err)
	request, err := http.NewRequestWithContext(t.Context(), method, "http://"+address+"/cgi-bin/orders", nil)
	check(t, err)
	response, err := http.DefaultClient.Do(request)
	check(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	check(t, err)
	if got := strings.TrimSpace(string(body)); got != want {
		t.Fatalf("%s responds %q, want %q", method, got, want)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
