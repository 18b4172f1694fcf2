package main

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
)

type resource struct {
	metav1.APIResource
	kind schema.GroupVersionKind
}

var stableVersion = regexp.MustCompile(`^v\d+$`)

// Kinds with object metadata that are no resource: the bodies of subresources, and one that only storage sees.
var withoutResource = []string{"Eviction", "Scale", "TokenRequest", "RangeAllocation"}

func apiPath(group string) string {
	if group == "" {
		return "/api"
	}
	return "/apis"
}

// The resources of all stable group versions, except Orrery's own.
func discover(ctx context.Context, config *rest.Config) ([]resource, error) {
	client, err := rest.UnversionedRESTClientFor(config)
	if err != nil {
		return nil, err
	}
	var groups metav1.APIGroupList
	if err := client.Get().AbsPath("/apis").Do(ctx).Into(&groups); err != nil {
		return nil, err
	}
	versions := []schema.GroupVersion{{Version: "v1"}}
	for _, group := range groups.Groups {
		for _, version := range group.Versions {
			if stableVersion.MatchString(version.Version) && !strings.HasSuffix(group.Name, ".orrery.dev") {
				versions = append(versions, schema.GroupVersion{Group: group.Name, Version: version.Version})
			}
		}
	}
	var resources []resource
	for _, version := range versions {
		var list metav1.APIResourceList
		if err := client.Get().AbsPath(apiPath(version.Group), version.String()).Do(ctx).Into(&list); err != nil {
			return nil, err
		}
		for _, found := range list.APIResources {
			if !strings.Contains(found.Name, "/") {
				resources = append(resources, resource{found, version.WithKind(found.Kind)})
			}
		}
	}
	return resources, nil
}

// Fails for each stable kind that client-go has and the server does not.
func compareWithScheme(resources []resource) error {
	var failures []error
	for kind, goType := range scheme.Scheme.AllKnownTypes() {
		_, isObject := reflect.New(goType).Interface().(metav1.Object)
		isExpected := isObject && stableVersion.MatchString(kind.Version) && !slices.Contains(withoutResource, kind.Kind)
		if isExpected && !slices.ContainsFunc(resources, func(r resource) bool { return r.kind == kind }) {
			failures = append(failures, fmt.Errorf("%s is not in discovery", kind))
		}
	}
	return errors.Join(failures...)
}
