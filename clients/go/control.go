// Package control is a client of Orrery's control API, for tests.
package control

import (
	"context"
	"os"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
)

var groupVersion = schema.GroupVersion{Group: "control.orrery.dev", Version: "v1"}

const diagnosisTimeout = 30 * time.Second

// Client controls one cluster. Each call lasts until the cluster has carried it out, or its context ends.
type Client struct {
	dynamic dynamic.Interface
}

// Fault has the fields of orrery chaos inject. This one fails the next status update:
//
//	Fault{"kind": "api-error", "user": "operator", "resource": "cronjobs/status", "verb": "update", "count": 1}
type Fault map[string]any

// New needs the configuration of an administrator, such as the one that envtest's Start returns.
func New(config *rest.Config) (*Client, error) {
	config = rest.CopyConfig(config)
	config.Timeout = 0
	client, err := dynamic.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	return &Client{dynamic: client}, nil
}

// Now returns the cluster's time, in whole seconds.
func (c *Client) Now(ctx context.Context) (time.Time, error) {
	clock, err := c.resource("clocks").Get(ctx, "cluster", metav1.GetOptions{})
	if err != nil {
		return time.Time{}, err
	}
	now, _, _ := unstructured.NestedString(clock.Object, "status", "now")
	return time.Parse(time.RFC3339, now)
}

// Advance lets time pass in the cluster, with its timers firing in order.
func (c *Client) Advance(ctx context.Context, duration time.Duration) error {
	return c.create(ctx, "advances", "Advance", "", map[string]any{"duration": duration.String()})
}

// AdvanceWaitingForJobs is Advance, but holds the clock while the containers of Jobs run.
func (c *Client) AdvanceWaitingForJobs(ctx context.Context, duration time.Duration) error {
	return c.create(ctx, "advances", "Advance", "", map[string]any{"duration": duration.String(), "waitForJobs": true})
}

// Pause stops the cluster's clock.
func (c *Client) Pause(ctx context.Context) error {
	return c.patchClock(ctx, `{"spec":{"paused":true}}`)
}

// Resume lets the cluster's clock run again.
func (c *Client) Resume(ctx context.Context) error {
	return c.patchClock(ctx, `{"spec":{"paused":false}}`)
}

// Settle waits until no controller has work left.
func (c *Client) Settle(ctx context.Context) error {
	return c.create(ctx, "settles", "Settle", "", map[string]any{})
}

// Save saves all objects and the time as a snapshot, replacing any of that name.
func (c *Client) Save(ctx context.Context, name string) error {
	return c.create(ctx, "snapshots", "Snapshot", name, map[string]any{"replace": true})
}

// SaveWithVolumes is Save, and also saves the files in the volumes of real containers.
func (c *Client) SaveWithVolumes(ctx context.Context, name string) error {
	return c.create(ctx, "snapshots", "Snapshot", name, map[string]any{"replace": true, "volumes": true})
}

// Restore resets the cluster to a snapshot, and ends all faults that Inject has begun.
func (c *Client) Restore(ctx context.Context, name string) error {
	return c.create(ctx, "restores", "Restore", "", map[string]any{"snapshot": name})
}

// Address returns "127.0.0.1:PORT", which leads from the host to the ready pods of a Service, also after a restore.
// The port is a name or a number; "" means the Service's only one. It needs real containers.
func (c *Client) Address(ctx context.Context, namespace, service, port string) (string, error) {
	request := newObject("ServiceAddress", "", map[string]any{"namespace": namespace, "service": service, "port": port})
	response, err := c.resource("serviceaddresses").Create(ctx, request, metav1.CreateOptions{})
	if err != nil {
		return "", err
	}
	address, _, err := unstructured.NestedString(response.Object, "status", "address")
	return address, err
}

// Inject returns when the fault has begun.
func (c *Client) Inject(ctx context.Context, name string, fault Fault) error {
	return c.create(ctx, "faults", "Fault", name, fault)
}

// Strikes returns how many requests, events or containers a fault has affected.
func (c *Client) Strikes(ctx context.Context, name string) (int64, error) {
	fault, err := c.resource("faults").Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return 0, err
	}
	strikes, _, err := unstructured.NestedInt64(fault.Object, "status", "strikes")
	return strikes, err
}

// End returns when the fault has ended. If it never struck, the configuration's WarningHandler gets a warning,
// which client-go logs by default.
func (c *Client) End(ctx context.Context, name string) error {
	return c.resource("faults").Delete(ctx, name, metav1.DeleteOptions{})
}

// Problems describes what is wrong in a namespace, or with "" in the whole cluster, as orrery why does.
func (c *Client) Problems(ctx context.Context, namespace string) (string, error) {
	request := newObject("Diagnosis", "", map[string]any{"namespace": namespace})
	diagnosis, err := c.resource("diagnoses").Create(ctx, request, metav1.CreateOptions{})
	if err != nil {
		return "", err
	}
	text, _, err := unstructured.NestedString(diagnosis.Object, "status", "text")
	return text, err
}

// Test is a *testing.T, or Ginkgo's GinkgoT().
type Test interface {
	Failed() bool
	Logf(format string, args ...any)
}

// ExplainFailure logs the cluster's problems if the test has failed. Call it before the test's objects are deleted:
//
//	defer cluster.ExplainFailure(t)
//	JustAfterEach(func() { cluster.ExplainFailure(GinkgoT()) })
func (c *Client) ExplainFailure(t Test) {
	if c == nil || !t.Failed() {
		return
	}
	// Not the test's context, which may be what has expired.
	ctx, cancel := context.WithTimeout(context.Background(), diagnosisTimeout)
	defer cancel()
	text, err := c.Problems(ctx, "")
	if err != nil {
		text = "The cluster could not be diagnosed: " + err.Error()
	}
	t.Logf("orrery why:\n%s", text)
}

func (c *Client) patchClock(ctx context.Context, patch string) error {
	_, err := c.resource("clocks").Patch(ctx, "cluster", types.MergePatchType, []byte(patch), metav1.PatchOptions{})
	return err
}

func (c *Client) create(ctx context.Context, resource, kind, name string, spec map[string]any) error {
	response, err := c.resource(resource).Create(ctx, newObject(kind, name, spec), metav1.CreateOptions{})
	if err != nil {
		return err
	}
	notices, _, err := unstructured.NestedStringSlice(response.Object, "status", "notices")
	for _, notice := range notices {
		os.Stderr.WriteString("orrery: " + notice + "\n")
	}
	return err
}

func newObject(kind, name string, spec map[string]any) *unstructured.Unstructured {
	object := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	object.SetGroupVersionKind(groupVersion.WithKind(kind))
	object.SetName(name)
	return object
}

func (c *Client) resource(name string) dynamic.ResourceInterface {
	return c.dynamic.Resource(groupVersion.WithResource(name))
}
