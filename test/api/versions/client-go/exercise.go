package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"
)

// Uses those of create, list and watch that the resource has, and returns the ones that worked.
func exercise(ctx context.Context, config rest.Config, r resource, sample runtime.Object) (verbs []string, err error) {
	config.GroupVersion = new(r.kind.GroupVersion())
	config.APIPath = apiPath(r.kind.Group)
	client, err := rest.RESTClientFor(&config)
	if err != nil {
		return nil, err
	}
	request := func(method string) *rest.Request {
		return client.Verb(method).NamespaceIfScoped("default", r.Namespaced).Resource(r.Name)
	}
	var before, created runtime.Object
	if slices.Contains(r.Verbs, "list") {
		if before, err = request("GET").Do(ctx).Get(); err != nil {
			return verbs, err
		}
		verbs = append(verbs, "list")
	}
	if slices.Contains(r.Verbs, "create") {
		if sample == nil {
			return verbs, errors.New("there is no sample")
		}
		if created, err = request("POST").Param("fieldValidation", "Strict").Body(sample).Do(ctx).Get(); err != nil {
			return verbs, err
		}
		verbs = append(verbs, "create")
	}
	if slices.Contains(r.Verbs, "watch") {
		object := created.(metav1.Object)
		at := func(resourceVersion string) *rest.Request {
			return request("GET").Param("fieldSelector", "metadata.name="+object.GetName()).Param("resourceVersion", resourceVersion)
		}
		if err := expectListed(ctx, at(object.GetResourceVersion()), created); err != nil {
			return verbs, err
		}
		if err := expectAdded(ctx, at(before.(metav1.ListInterface).GetResourceVersion()), created); err != nil {
			return verbs, err
		}
		if err := expectStreamed(ctx, at("")); err != nil {
			return verbs, err
		}
		verbs = append(verbs, "watch")
	}
	return verbs, nil
}

// At the exact revision, because the server goes on to write the status of some kinds.
func expectListed(ctx context.Context, request *rest.Request, created runtime.Object) error {
	list, err := request.Param("resourceVersionMatch", "Exact").Do(ctx).Get()
	if err != nil {
		return err
	}
	items, err := meta.ExtractList(list)
	if err != nil {
		return err
	}
	if len(items) != 1 || !isSame(items[0], created) {
		return fmt.Errorf("created %v, but listed %v", created, items)
	}
	return nil
}

func expectAdded(ctx context.Context, request *rest.Request, created runtime.Object) error {
	watcher, err := request.Param("watch", "true").Watch(ctx)
	if err != nil {
		return err
	}
	defer watcher.Stop()
	if event := <-watcher.ResultChan(); event.Type != watch.Added || !isSame(event.Object, created) {
		return fmt.Errorf("created %v, but watched %v", created, event)
	}
	return nil
}

// A streaming list, as informers begin with. It is compressed, and must arrive although nothing follows it.
func expectStreamed(ctx context.Context, request *rest.Request) error {
	request.Param("watch", "true").Param("allowWatchBookmarks", "true")
	watcher, err := request.Param("sendInitialEvents", "true").Param("resourceVersionMatch", "NotOlderThan").Watch(ctx)
	if err != nil {
		return err
	}
	defer watcher.Stop()
	for _, want := range []watch.EventType{watch.Added, watch.Bookmark} {
		if event := <-watcher.ResultChan(); event.Type != want {
			return fmt.Errorf("streaming list: expected %s, but watched %v", want, event)
		}
	}
	return nil
}

// The decoder clears the kind of a response, but not of a list's items.
func isSame(got, created runtime.Object) bool {
	got.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	return equality.Semantic.DeepEqual(got, created)
}
