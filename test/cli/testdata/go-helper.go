// Uses the Go helper without controller-runtime, which takes minutes to compile. The argument is a kubeconfig.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"k8s.io/client-go/tools/clientcmd"
	"orrery.dev/control"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func main() {
	ctx := context.Background()
	cluster := must(control.New(must(clientcmd.BuildConfigFromFlags("", os.Args[1]))))
	check(cluster.Settle(ctx))
	check(cluster.Pause(ctx))
	start := must(cluster.Now(ctx))
	check(cluster.Save(ctx, "start"))
	check(cluster.Advance(ctx, 2*time.Hour))
	fmt.Println("advanced by", must(cluster.Now(ctx)).Sub(start))
	check(cluster.Restore(ctx, "start"))
	fmt.Println("restored to", must(cluster.Now(ctx)).Sub(start))
}
