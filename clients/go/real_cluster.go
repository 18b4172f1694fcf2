package control

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"syscall"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

// RealClusterOptions are the options of StartRealCluster.
type RealClusterOptions struct {
	// FromFile is a file that Export has written. The cluster starts in that state, and can reset to it.
	FromFile string
	// Flags are further flags of orrery up, such as "--nodes=2".
	Flags []string
}

// RealCluster is a cluster with real containers. It is removed by Close, or when this process exits or is killed.
// Warnings go to standard error.
type RealCluster struct {
	*Client
	// Name selects it on the command line: orrery why --name NAME.
	Name string
	// Kubeconfig is the path of an administrator's kubeconfig, for kubectl or Helm.
	Kubeconfig string
	// Config is the same for client-go.
	Config *rest.Config

	mutex    sync.Mutex
	snapshot string
	// The forks of WorkerCluster that no test is using.
	idle []*RealCluster
}

// StartRealCluster runs the orrery command from the nearest node_modules, or else from PATH.
func StartRealCluster(ctx context.Context, options RealClusterOptions) (*RealCluster, error) {
	// With --reset, an orrery.yaml in the working directory stays unread.
	flags := []string{"--ephemeral", "--detach", pidFlag("owner"), "--containers=runc", "--reset=config"}
	if options.FromFile != "" {
		flags = append(flags, "--from="+options.FromFile)
	}
	return start(ctx, "up", "", append(flags, options.Flags...))
}

// LoadImage loads images into the nodes. Each source is an archive file, or the name of an image in Docker or Podman.
func (c *RealCluster) LoadImage(ctx context.Context, sources ...string) error {
	_, err := run(ctx, "image load", append([]string{"--name=" + c.Name, "--"}, sources...)...)
	return err
}

// Save saves the objects and the files in volumes, replacing any snapshot of that name.
// Reset, Fork, WorkerCluster and Export then use this snapshot.
func (c *RealCluster) Save(ctx context.Context, name string) error {
	if err := c.SaveWithVolumes(ctx, name); err != nil {
		return err
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.snapshot = name
	return c.closeIdle()
}

// Export writes the snapshot and its images to a file for FromFile, replacing any file there.
// The file contains the cluster's Secrets.
func (c *RealCluster) Export(ctx context.Context, file string) error {
	snapshot, err := c.saved()
	if err == nil {
		_, err = run(ctx, "snapshot export", "--name="+c.Name, "--images", "--force", "--", snapshot, file)
	}
	return err
}

// Reset restores the snapshot, and returns when its pods are Ready again. It fails if they do not become Ready.
// Open connections to pods break.
func (c *RealCluster) Reset(ctx context.Context) error {
	snapshot, err := c.saved()
	if err != nil {
		return err
	}
	return c.create(ctx, "restores", "Restore", "", map[string]any{"snapshot": snapshot, "requireReady": true})
}

// Fork starts an independent cluster from the snapshot, to which it can reset. This needs a user other than root.
func (c *RealCluster) Fork(ctx context.Context) (*RealCluster, error) {
	snapshot, err := c.saved()
	if err != nil {
		return nil, err
	}
	return start(ctx, "fork", snapshot, []string{"--name=" + c.Name, "--volumes", "--snapshot=" + snapshot, pidFlag("remove-with")})
}

// WorkerTest is a *testing.T, or Ginkgo's GinkgoT().
type WorkerTest interface {
	Test
	Helper()
	Cleanup(func())
	Fatalf(format string, args ...any)
}

// WorkerCluster returns a fork in the saved state, which is this test's until it ends. Later tests get it again after
// a reset, so there are as many forks as tests that run in parallel. Call it after t.Parallel.
// A failed test logs the fork's problems.
func (c *RealCluster) WorkerCluster(t WorkerTest) *RealCluster {
	t.Helper()
	fork, err := c.takeFork(context.Background())
	if err != nil {
		t.Fatalf("no cluster for this test: %v", err)
	}
	t.Cleanup(func() {
		fork.ExplainFailure(t)
		c.mutex.Lock()
		defer c.mutex.Unlock()
		c.idle = append(c.idle, fork)
	})
	return fork
}

// Close stops the cluster and the forks of WorkerCluster, and deletes their data. It may be called again.
func (c *RealCluster) Close() error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	_, err := run(context.Background(), "down", c.Name, "--remove")
	return errors.Join(err, c.closeIdle())
}

func (c *RealCluster) takeFork(ctx context.Context) (*RealCluster, error) {
	c.mutex.Lock()
	if len(c.idle) == 0 {
		c.mutex.Unlock()
		return c.Fork(ctx)
	}
	fork := c.idle[0]
	c.idle = c.idle[1:]
	c.mutex.Unlock()
	if err := fork.Reset(ctx); err != nil {
		return nil, errors.Join(err, fork.Close())
	}
	return fork, nil
}

// The caller holds the mutex.
func (c *RealCluster) closeIdle() (err error) {
	for _, fork := range c.idle {
		err = errors.Join(err, fork.Close())
	}
	c.idle = nil
	return err
}

func (c *RealCluster) saved() (string, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.snapshot == "" {
		return "", fmt.Errorf("cluster %s has no snapshot yet: call Save first", c.Name)
	}
	return c.snapshot, nil
}

func pidFlag(name string) string {
	return fmt.Sprintf("--%s=%d", name, os.Getpid())
}

func start(ctx context.Context, command, snapshot string, flags []string) (*RealCluster, error) {
	suffix := make([]byte, 4)
	if _, err := rand.Read(suffix); err != nil {
		return nil, err
	}
	name := fmt.Sprintf("test-%x", suffix)
	output, err := run(ctx, command, append([]string{name}, flags...)...)
	if err != nil {
		return nil, err
	}
	started := struct{ Kubeconfig, Snapshot string }{Snapshot: snapshot}
	if err := json.Unmarshal(output, &started); err != nil {
		return nil, err
	}
	config, err := clientcmd.BuildConfigFromFlags("", started.Kubeconfig)
	if err != nil {
		return nil, err
	}
	client, err := New(config)
	if err != nil {
		return nil, err
	}
	return &RealCluster{Client: client, Name: name, Kubeconfig: started.Kubeconfig, Config: config, snapshot: started.Snapshot}, nil
}

// run returns what orrery COMMAND --json prints. If the test run is killed, the command must still reach its own
// cleanup. So it has its own session, and writes its messages to a file and not a pipe.
func run(ctx context.Context, command string, args ...string) ([]byte, error) {
	program, err := findProgram()
	if err != nil {
		return nil, err
	}
	file, err := os.CreateTemp("", "orrery-messages-")
	if err != nil {
		return nil, err
	}
	if os.Remove(file.Name()) != nil { // Windows keeps an open file.
		defer os.Remove(file.Name())
	}
	defer file.Close()

	cmd := exec.CommandContext(ctx, program, append(append(strings.Fields(command), "--json"), args...)...)
	cmd.Stderr = file
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.SysProcAttr = &syscall.SysProcAttr{}
	// By name, so that this file also compiles on Windows.
	if setsid := reflect.ValueOf(cmd.SysProcAttr).Elem().FieldByName("Setsid"); setsid.IsValid() {
		setsid.SetBool(true)
	}
	output, runErr := cmd.Output()
	messages, err := io.ReadAll(io.NewSectionReader(file, 0, messageBytesMax))
	if runErr != nil {
		return nil, fmt.Errorf("orrery %s failed (%w):\n%s", command, errors.Join(ctx.Err(), runErr), messages)
	}
	fmt.Fprintf(os.Stderr, "%s", messages)
	return output, err
}

const messageBytesMax = 1 << 20

func findProgram() (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	for last := ""; dir != last; last, dir = dir, filepath.Dir(dir) {
		if program, err := exec.LookPath(filepath.Join(dir, "node_modules", ".bin", "orrery")); err == nil {
			return program, nil
		}
	}
	program, err := exec.LookPath("orrery")
	if err != nil {
		return "", fmt.Errorf("orrery is not in node_modules/.bin of this directory or one above it: %w", err)
	}
	return program, nil
}
