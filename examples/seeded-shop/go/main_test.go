package shop

import (
	"context"
	"log"
	"os"
	"os/exec"
	"testing"

	"orrery.dev/control"
)

const file = "../shop.snapshot"

var shared *control.RealCluster

func TestMain(m *testing.M) {
	shared = seededCluster(context.Background())
	m.Run()
	must(shared.Close())
}

func seededCluster(ctx context.Context) *control.RealCluster {
	if _, err := os.Stat(file); err == nil {
		cluster, err := control.StartRealCluster(ctx, control.RealClusterOptions{FromFile: file})
		must(err)
		return cluster
	}
	cluster, err := control.StartRealCluster(ctx, control.RealClusterOptions{})
	must(err)
	must(cluster.LoadImage(ctx, "../shop.tar"))
	seed := exec.Command("sh", "-e", "../seed.sh")
	seed.Env, seed.Stderr = append(os.Environ(), "KUBECONFIG="+cluster.Kubeconfig), os.Stderr
	must(seed.Run())
	must(cluster.Save(ctx, "seeded"))
	must(cluster.Export(ctx, file))
	return cluster
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
