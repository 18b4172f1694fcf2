// Small operators for Notes, each with one known bug that -bug turns on.
package main

import (
	"context"
	"flag"
	"log"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
)

type operator struct {
	sync func(context.Context, *Note) error
	// gone is called for a Note that no longer exists.
	gone func(context.Context, client.ObjectKey) error
	// owns defaults to ConfigMaps.
	owns, alsoOwns client.Object
	// specOnly: changes of a Note's status and metadata trigger no reconcile.
	specOnly bool
	// requeue returns when a Note is reconciled again.
	requeue func() time.Duration
}

var (
	bug     = flag.Bool("bug", false, "have the bug")
	probe   = flag.String("probe", "0", "the address of the health probes")
	metrics = flag.String("metrics-bind-address", "0", "the address of the metrics")
	api     client.Client
)

func (o operator) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	note := &Note{}
	err := api.Get(ctx, request.NamespacedName, note)
	if err == nil {
		if err = o.sync(ctx, note); err == nil && o.requeue != nil {
			return ctrl.Result{RequeueAfter: o.requeue()}, nil
		}
	} else if err = client.IgnoreNotFound(err); err == nil && o.gone != nil {
		err = o.gone(ctx, request.NamespacedName)
	}
	return ctrl.Result{}, err
}

func main() {
	flag.Parse()
	chosen, exists := operators[flag.Arg(0)]
	if !exists {
		log.Fatalf("there is no operator %q", flag.Arg(0))
	}
	ctrl.SetLogger(zap.New())
	version := schema.GroupVersion{Group: "example.com", Version: "v1"}
	scheme.Scheme.AddKnownTypes(version, &Note{}, &NoteList{})
	metav1.AddToGroupVersion(scheme.Scheme, version)
	manager, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{
		Metrics:                 server.Options{BindAddress: *metrics},
		HealthProbeBindAddress:  *probe,
		LeaderElection:          true,
		LeaderElectionID:        "notes",
		LeaderElectionNamespace: "default",
	})
	must(err)
	api = manager.GetClient()
	if chosen.owns == nil {
		chosen.owns = &corev1.ConfigMap{}
	}
	var filter predicate.Predicate = predicate.Funcs{}
	if chosen.specOnly {
		// GenerationChangedPredicate would drop a Note that was recreated while the watch was broken.
		filter = predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
			return e.ObjectOld.GetGeneration() != e.ObjectNew.GetGeneration() || e.ObjectOld.GetUID() != e.ObjectNew.GetUID()
		}}
	}
	controller := ctrl.NewControllerManagedBy(manager).For(&Note{}, builder.WithPredicates(filter)).Owns(chosen.owns)
	if chosen.alsoOwns != nil {
		controller = controller.Owns(chosen.alsoOwns)
	}
	must(controller.Complete(chosen))
	must(manager.Start(ctrl.SetupSignalHandler()))
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
