// Runs informers for the differential tester until its input ends, and then fails if one stays behind the API server.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"reflect"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
)

func main() {
	var input struct {
		Server, CertificateAuthority, ClientCertificate, ClientKey string
		Groups                                                     []string
	}
	if err := json.NewDecoder(os.Stdin).Decode(&input); err != nil {
		log.Fatal(err)
	}
	tls := rest.TLSClientConfig{CAData: []byte(input.CertificateAuthority), CertData: []byte(input.ClientCertificate), KeyData: []byte(input.ClientKey)}
	client := dynamic.NewForConfigOrDie(&rest.Config{Host: input.Server, TLSClientConfig: tls, QPS: -1, WarningHandler: rest.NoWarnings{}})
	ctx := context.Background()
	stores := map[schema.GroupVersionResource]cache.Store{}
	var synced []cache.InformerSynced
	for _, group := range input.Groups {
		resource := schema.GroupVersionResource{Group: group, Version: "v2", Resource: "gadgets"}
		informer := cache.NewSharedInformer(&cache.ListWatch{
			ListWithContextFunc: func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
				return client.Resource(resource).List(ctx, options)
			},
			WatchFuncWithContext: client.Resource(resource).Watch,
		}, &unstructured.Unstructured{}, 0)
		stores[resource] = informer.GetStore()
		go informer.RunWithContext(ctx)
		if _, err := client.Resource(resource).List(ctx, metav1.ListOptions{Limit: 500}); err == nil {
			synced = append(synced, informer.HasSynced)
		}
	}
	cache.WaitForCacheSync(ctx.Done(), synced...)
	fmt.Println("synced")
	_, _ = io.Copy(io.Discard, os.Stdin)
	for resource, store := range stores {
		err := wait.PollUntilContextTimeout(ctx, 200*time.Millisecond, 65*time.Second, true, func(ctx context.Context) (bool, error) {
			return isCurrent(ctx, client.Resource(resource), store)
		})
		if err != nil {
			log.Fatalf("the informer of %s is stale: %v", resource.Group, err)
		}
	}
}

func isCurrent(ctx context.Context, client dynamic.ResourceInterface, store cache.Store) (bool, error) {
	list, err := client.List(ctx, metav1.ListOptions{Limit: 500})
	if err != nil {
		return false, err
	}
	for _, item := range list.Items {
		if cached, _, _ := store.Get(&item); !reflect.DeepEqual(cached, &item) {
			return false, nil
		}
	}
	return len(store.ListKeys()) == len(list.Items), nil
}
