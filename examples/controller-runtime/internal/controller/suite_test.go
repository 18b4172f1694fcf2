package controller

import (
	"context"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/envtest/komega"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/webhook"

	webv1 "example.com/website/api/v1"
	webhookv1 "example.com/website/internal/webhook/v1"
)

// An ordinary envtest suite: KUBEBUILDER_ASSETS alone decides whose programs it starts.
var testEnv = &envtest.Environment{
	CRDDirectoryPaths:     []string{"../../config/crd/bases"},
	ErrorIfCRDPathMissing: true,
	WebhookInstallOptions: envtest.WebhookInstallOptions{Paths: []string{"../../config/webhook"}},
}

var k8sClient client.Client

func TestControllers(t *testing.T) {
	RegisterFailHandler(Fail)
	SetDefaultEventuallyTimeout(30 * time.Second)
	RunSpecs(t, "Websites")
}

var _ = BeforeSuite(func() {
	ctrl.SetLogger(zap.New(zap.WriteTo(GinkgoWriter)))
	Expect(webv1.AddToScheme(scheme.Scheme)).To(Succeed())
	config, err := testEnv.Start()
	Expect(err).NotTo(HaveOccurred())
	DeferCleanup(testEnv.Stop)
	k8sClient, err = client.New(config, client.Options{})
	Expect(err).NotTo(HaveOccurred())
	komega.SetClient(k8sClient)

	hooks := testEnv.WebhookInstallOptions
	server := webhook.NewServer(webhook.Options{
		Host: hooks.LocalServingHost, Port: hooks.LocalServingPort, CertDir: hooks.LocalServingCertDir,
	})
	manager, err := ctrl.NewManager(config, ctrl.Options{WebhookServer: server, Metrics: metrics.Options{BindAddress: "0"}})
	Expect(err).NotTo(HaveOccurred())
	Expect((&WebsiteReconciler{Client: manager.GetClient()}).SetupWithManager(manager)).To(Succeed())
	Expect(webhookv1.SetupWebsiteWebhookWithManager(manager)).To(Succeed())

	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error)
	go func() { ended <- manager.Start(ctx) }()
	DeferCleanup(func() error {
		cancel()
		return <-ended
	})
	Eventually(func() error { return server.StartedChecker()(nil) }).Should(Succeed())
	// An API server learns of webhooks a moment after they are stored.
	Eventually(func() error {
		return k8sClient.Create(ctx, website("probe", "web:latest"), client.DryRunAll)
	}).Should(MatchError(ContainSubstring("fixed tag")))
})
