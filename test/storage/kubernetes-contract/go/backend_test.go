package contract

import (
	"context"
	"errors"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"go.uber.org/zap"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/apis/example"
	"k8s.io/apiserver/pkg/apis/example/install"
	examplev1 "k8s.io/apiserver/pkg/apis/example/v1"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/etcd3"
	upstream "k8s.io/apiserver/pkg/storage/testing"
	"k8s.io/apiserver/pkg/storage/value"
	"k8s.io/utils/clock"
)

const (
	// kube-apiserver's default. Orrery gives each key below it a revision of its own, and publishes it.
	keyPrefix = "/registry"
	// Upstream's tests expect stored values to begin with it.
	valuePrefix = "test!"
)

// backend is kube-apiserver's etcd3 store over the empty cluster at ETCD_ENDPOINTS, with the hooks that the contract tests call.
type backend struct {
	storage.Interface
	client      *kubernetes.Client
	codec       runtime.Codec
	prefixer    *upstream.PrefixTransformer
	transformer *switchable
	reads       *upstream.KVRecorder
	lists       *upstream.KubernetesRecorder
}

func connect(t *testing.T) *backend {
	endpoints := strings.Split(os.Getenv("ETCD_ENDPOINTS"), ",")
	client, err := kubernetes.New(clientv3.Config{Endpoints: endpoints, Logger: zap.NewNop()})
	must(t, err)
	t.Cleanup(func() { client.Close() })

	scheme := runtime.NewScheme()
	install.Install(scheme)
	b := &backend{
		client:      client,
		codec:       serializer.NewCodecFactory(scheme).LegacyCodec(examplev1.SchemeGroupVersion),
		prefixer:    upstream.NewPrefixTransformer([]byte(valuePrefix), false),
		transformer: &switchable{},
		reads:       upstream.NewKVRecorder(client.KV),
		lists:       upstream.NewKubernetesRecorder(client.Kubernetes),
	}
	client.KV, client.Kubernetes = b.reads, b.lists
	b.transformer.use(b.prefixer)

	// Without an interval it only watches for compactions.
	compactor := etcd3.NewCompactor(client.Client, 0, clock.RealClock{}, nil)
	t.Cleanup(compactor.Stop)
	leases := etcd3.NewDefaultLeaseManagerConfig()
	leases.ReuseDurationSeconds = 1
	versioner := storage.APIObjectVersioner{}
	store, err := etcd3.New(client, compactor, b.codec,
		func() runtime.Object { return &example.Pod{} }, func() runtime.Object { return &example.PodList{} },
		keyPrefix, "/pods/", schema.GroupResource{Resource: "pods"},
		b.transformer, leases, etcd3.NewDefaultDecoder(b.codec, versioner), versioner)
	must(t, err)
	t.Cleanup(store.Close)
	b.Interface = store
	return b
}

func (b *backend) UpdatePrefixTransformer(modify upstream.PrefixTransformerModifier) func() {
	duplicate := *b.prefixer
	b.transformer.use(modify(&duplicate))
	return func() { b.transformer.use(b.prefixer) }
}

func (b *backend) CorruptTransformer() func() {
	b.transformer.use(etcd3.WithCorruptObjErrorHandlingTransformer(unreadable{b.prefixer}))
	return func() { b.transformer.use(b.prefixer) }
}

func (b *backend) writeElsewhere(ctx context.Context, t *testing.T) int64 {
	response, err := b.client.KV.Put(ctx, "/elsewhere", "")
	must(t, err)
	return response.Header.Revision
}

// compact does what kube-apiserver does every five minutes, and returns when the store has noticed.
func (b *backend) compact(ctx context.Context, t *testing.T, resourceVersion string) {
	revision, err := strconv.ParseInt(resourceVersion, 10, 64)
	must(t, err)
	// The first attempt may only learn the version of the key that API servers compete for.
	for version, compacted := int64(0), int64(0); compacted != revision; {
		version, _, compacted, err = etcd3.Compact(ctx, b.client.Client, version, revision)
		must(t, err)
	}
	noticed := func(context.Context) (bool, error) { return b.CompactRevision() == revision, nil }
	must(t, wait.PollUntilContextTimeout(ctx, 20*time.Millisecond, time.Minute, true, noticed))
}

// isStored reads the key past the store: it must hold a pod without a resource version.
func (b *backend) isStored(ctx context.Context, t *testing.T, key string) {
	response, err := b.client.KV.Get(ctx, keyPrefix+key)
	must(t, err)
	if response.Count != 1 {
		t.Fatalf("%s is not stored", key)
	}
	var pod example.Pod
	must(t, runtime.DecodeInto(b.codec, response.Kvs[0].Value[len(valuePrefix):], &pod))
	if pod.ResourceVersion != "" {
		t.Errorf("%s is stored with resource version %s", key, pod.ResourceVersion)
	}
}

// readNoMore fails if etcd's limit, count or "more" made the store read other objects or pages than it needs.
func (b *backend) readNoMore(t *testing.T, pageSize, objects uint64) {
	if decoded := b.prefixer.GetReadsAndReset(); decoded != objects {
		t.Errorf("the list decoded %d objects instead of %d", decoded, objects)
	}
	// The store doubles its limit with each further page.
	pages := uint64(1)
	for covered := uint64(1); pageSize > 0 && covered < objects; pages++ {
		covered += pageSize << pages
	}
	if requests := b.reads.GetReadsAndReset(); requests != pages {
		t.Errorf("the list took %d requests instead of %d", requests, pages)
	}
}

func (b *backend) keys(ctx context.Context) (keys []string, err error) {
	response, err := b.client.KV.Get(ctx, keyPrefix+"/pods/", clientv3.WithPrefix(), clientv3.WithKeysOnly())
	if err != nil {
		return nil, err
	}
	for _, kv := range response.Kvs {
		keys = append(keys, string(kv.Key))
	}
	return keys, nil
}

// switchable lets a test replace the transformer of a running store.
type switchable struct {
	current atomic.Pointer[value.Transformer]
}

func (s *switchable) use(transformer value.Transformer) { s.current.Store(&transformer) }

func (s *switchable) TransformFromStorage(ctx context.Context, data []byte, of value.Context) ([]byte, bool, error) {
	return (*s.current.Load()).TransformFromStorage(ctx, data, of)
}

func (s *switchable) TransformToStorage(ctx context.Context, data []byte, of value.Context) ([]byte, error) {
	return (*s.current.Load()).TransformToStorage(ctx, data, of)
}

type unreadable struct{ value.Transformer }

func (unreadable) TransformFromStorage(context.Context, []byte, value.Context) ([]byte, bool, error) {
	return nil, false, errors.New("the value is unreadable")
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
