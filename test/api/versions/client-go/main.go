// Creates, lists and watches every stable kind with client-go's typed structs, and prints a line for each kind.
//
//	everykind KUBECONFIG MEDIA_TYPE < samples.json
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"mime"
	"net/http"
	"os"
	"strings"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
)

// Strict, so that a JSON field that the structs lack is an error.
var codecs = serializer.NewCodecFactory(scheme.Scheme, serializer.EnableStrict)

func main() {
	if err := run(os.Args[1], os.Args[2]); err != nil {
		log.Fatal(err)
	}
}

func run(kubeconfig, mediaType string) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := errors.Join(apiextensionsv1.AddToScheme(scheme.Scheme), apiregistrationv1.AddToScheme(scheme.Scheme)); err != nil {
		return err
	}
	samples, err := readSamples()
	if err != nil {
		return err
	}
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return err
	}
	config.QPS = -1
	config.WarningHandler = rest.NoWarnings{}
	config.NegotiatedSerializer = codecs.WithoutConversion()
	resources, err := discover(ctx, config)
	if err != nil {
		return err
	}
	config.ContentType = mediaType
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return onlyMediaType{mediaType, next} })
	failures := []error{compareWithScheme(resources)}
	for _, resource := range resources {
		verbs, err := exercise(ctx, *config, resource, samples[resource.kind])
		if err != nil {
			failures = append(failures, fmt.Errorf("%s, after %v: %w", resource.kind, verbs, err))
		}
		fmt.Println(resource.kind.GroupVersion(), resource.Kind, strings.Join(verbs, ","))
	}
	return errors.Join(failures...)
}

func readSamples() (map[schema.GroupVersionKind]runtime.Object, error) {
	var documents []json.RawMessage
	if err := json.NewDecoder(os.Stdin).Decode(&documents); err != nil {
		return nil, err
	}
	samples := map[schema.GroupVersionKind]runtime.Object{}
	for _, document := range documents {
		object, kind, err := codecs.UniversalDeserializer().Decode(document, nil, nil)
		if err != nil {
			return nil, fmt.Errorf("sample %s: %w", document, err)
		}
		samples[*kind] = object
	}
	return samples, nil
}

// Fails an exchange in another media type, which client-go would decode without notice.
type onlyMediaType struct {
	want string
	next http.RoundTripper
}

func (t onlyMediaType) RoundTrip(request *http.Request) (*http.Response, error) {
	if sent := request.Header.Get("Content-Type"); request.Method == http.MethodPost && sent != t.want {
		return nil, fmt.Errorf("the request is in %q", sent)
	}
	response, err := t.next.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	if got, _, _ := mime.ParseMediaType(response.Header.Get("Content-Type")); got != t.want {
		response.Body.Close()
		return nil, fmt.Errorf("the response (%s) is in %q", response.Status, got)
	}
	return response, nil
}
