// The manager runs the controller and the webhooks against the cluster of the kubeconfig.
package main

import (
	"log"
	"os"

	"k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"

	webv1 "example.com/website/api/v1"
	"example.com/website/internal/controller"
	webhookv1 "example.com/website/internal/webhook/v1"
)

func main() {
	ctrl.SetLogger(zap.New())
	must(webv1.AddToScheme(scheme.Scheme))
	manager, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{})
	must(err)
	must((&controller.WebsiteReconciler{Client: manager.GetClient()}).SetupWithManager(manager))
	if os.Getenv("ENABLE_WEBHOOKS") != "false" {
		must(webhookv1.SetupWebsiteWebhookWithManager(manager))
	}
	must(manager.Start(ctrl.SetupSignalHandler()))
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
