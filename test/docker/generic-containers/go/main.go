// Usage: main IMAGE SCRIPT. Runs the shell script with a cluster's kubeconfig on standard input.
package main

import (
	"context"
	"io"
	"log"
	"os"
	"os/exec"
	"strings"

	"github.com/moby/moby/api/types/container"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/wait"
)

func main() {
	if err := run(context.Background(), os.Args[1], os.Args[2]); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, image, script string) error {
	var kubeconfig []byte
	cluster, err := testcontainers.Run(ctx, image,
		testcontainers.WithExposedPorts("6443/tcp"),
		testcontainers.WithHostConfigModifier(func(host *container.HostConfig) {
			host.CapAdd = []string{"SYS_ADMIN", "NET_ADMIN", "SYS_PTRACE"}
			host.SecurityOpt = []string{"seccomp=unconfined", "apparmor=unconfined"}
			host.DeviceCgroupRules = []string{"c 10:200 rwm"}
		}),
		testcontainers.WithWaitStrategy(wait.ForLog("Orrery is ready"),
			wait.ForFile("/var/lib/orrery/.orrery/kubeconfig").WithMatcher(func(file io.Reader) (err error) {
				kubeconfig, err = io.ReadAll(file)
				return err
			})))
	defer testcontainers.TerminateContainer(cluster)
	if err != nil {
		return err
	}
	address, err := cluster.PortEndpoint(ctx, "6443/tcp", "")
	if err != nil {
		return err
	}
	command := exec.Command("sh", "-ec", script, "sh", cluster.GetContainerID())
	command.Stdin = strings.NewReader(strings.Replace(string(kubeconfig), "127.0.0.1:6443", address, 1))
	command.Stdout, command.Stderr = os.Stdout, os.Stderr
	return command.Run()
}
