// Package control_test tests the unmodified operator with Orrery's control API.
package control_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"orrery.dev/control"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/envtest/komega"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	webv1 "example.com/website/api/v1"
	"example.com/website/internal/controller"
)

var cluster *control.Client
var admin client.Client
var warnings strings.Builder
var blog = metav1.ObjectMeta{Namespace: "default", Name: "blog"}

func TestControl(t *testing.T) {
	RegisterFailHandler(Fail)
	SetDefaultEventuallyTimeout(time.Minute)
	RunSpecs(t, "Websites under the control API")
}

var _ = BeforeSuite(func() {
	ctrl.SetLogger(zap.New(zap.WriteTo(GinkgoWriter)))
	Expect(webv1.AddToScheme(scheme.Scheme)).To(Succeed())
	testEnv := &envtest.Environment{CRDDirectoryPaths: []string{"../../config/crd/bases"}}
	config, err := testEnv.Start()
	Expect(err).NotTo(HaveOccurred())
	DeferCleanup(testEnv.Stop)
	admin, err = client.New(config, client.Options{})
	Expect(err).NotTo(HaveOccurred())
	komega.SetClient(admin)
	config.WarningHandler = rest.NewWarningWriter(&warnings, rest.WarningWriterOptions{})
	cluster, err = control.New(config)
	Expect(err).NotTo(HaveOccurred())

	// The operator has a user of its own, so that faults can spare the test.
	user, err := testEnv.AddUser(envtest.User{Name: "operator", Groups: []string{"system:masters"}}, nil)
	Expect(err).NotTo(HaveOccurred())
	manager, err := ctrl.NewManager(user.Config(), ctrl.Options{
		Metrics:        metrics.Options{BindAddress: "0"},
		LeaderElection: true, LeaderElectionID: "websites", LeaderElectionNamespace: "default",
	})
	Expect(err).NotTo(HaveOccurred())
	Expect((&controller.WebsiteReconciler{Client: manager.GetClient()}).SetupWithManager(manager)).To(Succeed())
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error)
	go func() { ended <- manager.Start(ctx) }()
	// A manager that had lost its Lease would return an error.
	DeferCleanup(func() error {
		cancel()
		return <-ended
	})

	site := &webv1.Website{ObjectMeta: blog, Spec: webv1.WebsiteSpec{Image: "blog:1", Replicas: new(int32(1))}}
	Expect(admin.Create(ctx, site)).To(Succeed())
	Eventually(servedImage).Should(Equal("blog:1"))
	Expect(cluster.Settle(ctx)).To(Succeed())
	Expect(cluster.Save(ctx, "blog")).To(Succeed())
})

var _ = BeforeEach(func(ctx SpecContext) {
	Expect(cluster.Restore(ctx, "blog")).To(Succeed())
	Expect(cluster.Settle(ctx)).To(Succeed())
	Expect(servedImage()).To(Equal("blog:1"))
	Expect(komega.ObjectList(&batchv1.JobList{})()).To(HaveField("Items", BeEmpty()))
	Expect(restarts()).To(BeZero())
})

var _ = JustAfterEach(func() { cluster.ExplainFailure(GinkgoT()) })

var _ = It("runs a day of an hourly CronJob", func(ctx SpecContext) {
	backup := &batchv1.CronJob{ObjectMeta: blog, Spec: batchv1.CronJobSpec{
		Schedule: "@every 1h", SuccessfulJobsHistoryLimit: new(int32(100)),
	}}
	backup.Spec.JobTemplate.Spec.Template.Spec = corev1.PodSpec{
		RestartPolicy: corev1.RestartPolicyNever, Containers: []corev1.Container{{Name: "backup", Image: "backup", Command: []string{"echo", "done"}}},
	}
	Expect(admin.Create(ctx, backup)).To(Succeed())
	Expect(cluster.Advance(ctx, 24*time.Hour+time.Minute)).To(Succeed())
	succeeded := HaveEach(HaveField("Status.Succeeded", int32(1)))
	Expect(komega.ObjectList(&batchv1.JobList{})()).To(HaveField("Items", And(HaveLen(24), succeeded)))
})

var _ = It("restarts a pod that crashes", func(ctx SpecContext) {
	crash := control.Fault{"kind": "kill", "podLabels": "website=blog", "container": "web"}
	Expect(cluster.Inject(ctx, "crash", crash)).To(Succeed())
	Expect(cluster.Settle(ctx)).To(Succeed())
	Expect(restarts()).To(Equal(int32(1)))
})

var _ = DescribeTable("rolls an image out once a fault of the operator has ended",
	func(ctx SpecContext, fault control.Fault) {
		Expect(cluster.Inject(ctx, "operator", fault)).To(Succeed())
		site := &webv1.Website{ObjectMeta: blog}
		Expect(komega.Update(site, func() { site.Spec.Image = "blog:2" })()).To(Succeed())
		Eventually(cluster.Strikes).WithArguments(ctx, "operator").ShouldNot(BeZero())
		Expect(komega.Object(&appsv1.Deployment{ObjectMeta: blog})()).To(
			HaveField("Spec.Template.Spec.Containers", HaveEach(HaveField("Image", "blog:1"))))

		Expect(cluster.End(ctx, "operator")).To(Succeed())
		Eventually(servedImage).Should(Equal("blog:2"))
	},
	Entry("409s", control.Fault{"kind": "api-conflict", "user": "operator", "resource": "deployments"}),
	Entry("a stale watch", control.Fault{"kind": "watch-lag", "user": "operator", "resource": "websites", "delay": "1h"}),
)

var _ = It("retries a status update that fails", func(ctx SpecContext) {
	fault := control.Fault{"kind": "api-error", "user": "operator", "resource": "Website/status", "verb": "update,patch", "count": 1}
	Expect(cluster.Inject(ctx, "status", fault)).To(Succeed())
	site := &webv1.Website{ObjectMeta: blog}
	Expect(komega.Update(site, func() { site.Spec.Image = "blog:2" })()).To(Succeed())
	Eventually(servedImage).Should(Equal("blog:2"))
	Expect(cluster.Strikes(ctx, "status")).To(BeEquivalentTo(1))
})

var _ = It("is warned of a fault that never strikes", func(ctx SpecContext) {
	Expect(cluster.Inject(ctx, "idle", control.Fault{"kind": "api-error", "user": "nobody"})).To(Succeed())
	Expect(cluster.End(ctx, "idle")).To(Succeed())
	Expect(warnings.String()).To(ContainSubstring(`user=nobody" never struck`))
})

var _ = It("explains a failed test, and only that", func(ctx SpecContext) {
	pod := &corev1.Pod{ObjectMeta: blog, Spec: corev1.PodSpec{
		NodeSelector: map[string]string{"disk": "tape"}, Containers: []corev1.Container{{Name: "web", Image: "web"}},
	}}
	Expect(admin.Create(ctx, pod)).To(Succeed())
	Expect(cluster.Advance(ctx, time.Minute)).To(Succeed())
	failed, passed := &outcome{failed: true}, &outcome{}
	cluster.ExplainFailure(failed)
	cluster.ExplainFailure(passed)
	Expect(failed.log).To(MatchRegexp(`Pod blog .*tape`))
	Expect(passed.log).To(BeEmpty())
})

// outcome stands for another test, which has ended.
type outcome struct {
	failed bool
	log    string
}

func (o *outcome) Failed() bool                    { return o.failed }
func (o *outcome) Logf(format string, args ...any) { o.log += fmt.Sprintf(format, args...) }

func servedImage() (string, error) {
	site := &webv1.Website{ObjectMeta: blog}
	err := komega.Get(site)()
	return site.Status.ServedImage, err
}

func restarts() int32 {
	pods := &corev1.PodList{}
	Expect(komega.List(pods, client.MatchingLabels{"website": "blog"})()).To(Succeed())
	Expect(pods.Items).To(HaveLen(1))
	return pods.Items[0].Status.ContainerStatuses[0].RestartCount
}
