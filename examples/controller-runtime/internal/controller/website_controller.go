// Package controller holds the reconcilers.
package controller

import (
	"context"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	webv1 "example.com/website/api/v1"
)

// WebsiteReconciler keeps a Deployment for each Website.
type WebsiteReconciler struct {
	client.Client
}

// +kubebuilder:rbac:groups=web.example.com,resources=websites,verbs=get;list;watch
// +kubebuilder:rbac:groups=web.example.com,resources=websites/status;websites/finalizers,verbs=update
// +kubebuilder:rbac:groups=apps,resources=deployments,verbs=get;list;watch;create;update

// Reconcile shapes the Deployment, and reports its image once it is rolled out.
func (r *WebsiteReconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	site := &webv1.Website{}
	if err := r.Get(ctx, request.NamespacedName, site); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	deployment := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: site.Namespace, Name: site.Name}}
	_, err := ctrl.CreateOrUpdate(ctx, r.Client, deployment, func() error {
		shape(&deployment.Spec, site)
		return ctrl.SetControllerReference(site, deployment, r.Scheme())
	})
	if err != nil || !isRolledOut(deployment) || site.Status.ServedImage == site.Spec.Image {
		return ctrl.Result{}, err
	}
	site.Status.ServedImage = site.Spec.Image
	return ctrl.Result{}, r.Status().Update(ctx, site)
}

// SetupWithManager has the manager run the reconciler.
func (r *WebsiteReconciler) SetupWithManager(manager ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(manager).For(&webv1.Website{}).Owns(&appsv1.Deployment{}).Complete(r)
}

func shape(spec *appsv1.DeploymentSpec, site *webv1.Website) {
	if spec.Selector == nil {
		spec.Template.Labels = map[string]string{"website": site.Name}
		spec.Selector = &metav1.LabelSelector{MatchLabels: spec.Template.Labels}
		spec.Template.Spec.Containers = []corev1.Container{{Name: "web"}}
	}
	spec.Replicas = site.Spec.Replicas
	spec.Template.Spec.Containers[0].Image = site.Spec.Image
}

func isRolledOut(deployment *appsv1.Deployment) bool {
	status, wanted := deployment.Status, *deployment.Spec.Replicas
	return status.ObservedGeneration == deployment.Generation &&
		status.Replicas == wanted && status.UpdatedReplicas == wanted && status.AvailableReplicas == wanted
}
