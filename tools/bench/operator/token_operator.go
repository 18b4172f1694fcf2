// The same operator as token-operator.mjs, with controller-runtime. Its argument is the port for metrics.
package main

import (
	"context"
	"os"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	coreapply "k8s.io/client-go/applyconfigurations/core/v1"
	metaapply "k8s.io/client-go/applyconfigurations/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

var version = schema.GroupVersion{Group: "bench.example.org", Version: "v1"}
var childLabels = labels.Set{"managed-by": "tokens"}

type Value struct {
	Value string `json:"value,omitempty"`
}

type Token struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`
	Spec              Value `json:"spec"`
	Status            Value `json:"status"`
}

type TokenList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Token `json:"items"`
}

func (token *Token) DeepCopyObject() runtime.Object {
	copied := *token
	token.ObjectMeta.DeepCopyInto(&copied.ObjectMeta)
	return &copied
}

func (list *TokenList) DeepCopyObject() runtime.Object {
	copied := *list
	copied.Items = make([]Token, len(list.Items))
	for index := range list.Items {
		copied.Items[index] = *list.Items[index].DeepCopyObject().(*Token)
	}
	return &copied
}

type reconciler struct{ client.Client }

func (r reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	var token Token
	if err := r.Get(ctx, request.NamespacedName, &token); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	owner := metaapply.OwnerReference().WithAPIVersion(version.String()).WithKind("Token").
		WithName(token.Name).WithUID(token.UID).WithController(true).WithBlockOwnerDeletion(true)
	secret := coreapply.Secret(token.Name, token.Namespace).WithLabels(childLabels).WithOwnerReferences(owner).
		WithData(map[string][]byte{"value": []byte(token.Spec.Value)})
	if err := r.Apply(ctx, secret, client.FieldOwner("token"), client.ForceOwnership); err != nil || token.Status == token.Spec {
		return ctrl.Result{}, err
	}
	token.Status = token.Spec
	return ctrl.Result{}, r.Status().Update(ctx, &token)
}

func main() {
	ctrl.SetLogger(zap.New())
	scheme.Scheme.AddKnownTypes(version, &Token{}, &TokenList{})
	metav1.AddToGroupVersion(scheme.Scheme, version)
	manager, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{
		Cache:                   cache.Options{ByObject: map[client.Object]cache.ByObject{&corev1.Secret{}: {Label: childLabels.AsSelector()}}},
		Metrics:                 server.Options{BindAddress: "127.0.0.1:" + os.Args[1]},
		LeaderElection:          true,
		LeaderElectionID:        "tokens",
		LeaderElectionNamespace: "tokens",
	})
	must(err)
	must(ctrl.NewControllerManagedBy(manager).For(&Token{}).Owns(&corev1.Secret{}).
		WithOptions(controller.Options{MaxConcurrentReconciles: 16}).Complete(reconciler{manager.GetClient()}))
	must(manager.Start(ctrl.SetupSignalHandler()))
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
