package controller

import (
	"io"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/envtest/komega"

	webv1 "example.com/website/api/v1"
)

func named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: "default", Name: name}
}

func website(name, image string) *webv1.Website {
	return &webv1.Website{ObjectMeta: named(name), Spec: webv1.WebsiteSpec{Image: image}}
}

var _ = Describe("A Website", func() {
	It("gets a Deployment with the webhook's default of replicas", func(ctx SpecContext) {
		Expect(k8sClient.Create(ctx, website("shop", "shop:1"))).To(Succeed())
		deployment := &appsv1.Deployment{ObjectMeta: named("shop")}
		Eventually(komega.Object(deployment)).Should(HaveField("Spec.Replicas", HaveValue(BeEquivalentTo(2))))
	})

	It("is held to the webhook's rules", func(ctx SpecContext) {
		Expect(k8sClient.Create(ctx, website("loose", "shop:latest"))).To(MatchError(ContainSubstring("fixed tag")))
	})

	It("is held to its schema", func(ctx SpecContext) {
		site := website("negative", "shop:1")
		site.Spec.Replicas = new(int32(-1))
		Expect(k8sClient.Create(ctx, site)).To(MatchError(errors.IsInvalid, "IsInvalid"))
	})

	It("is hidden from a user without a role", func(ctx SpecContext) {
		user, err := testEnv.AddUser(envtest.User{Name: "ada", Groups: []string{"guests"}}, nil)
		Expect(err).NotTo(HaveOccurred())
		guest, err := client.New(user.Config(), client.Options{})
		Expect(err).NotTo(HaveOccurred())
		Expect(guest.List(ctx, &webv1.WebsiteList{})).To(MatchError(ContainSubstring(`User "ada" cannot list`)))
	})

	It("can be read with kubectl", func(ctx SpecContext) {
		Expect(k8sClient.Create(ctx, website("wiki", "wiki:1"))).To(Succeed())
		user, err := testEnv.AddUser(envtest.User{Name: "root", Groups: []string{"system:masters"}}, nil)
		Expect(err).NotTo(HaveOccurred())
		kubectl, err := user.Kubectl()
		Expect(err).NotTo(HaveOccurred())
		output, _, err := kubectl.Run("get", "websites", "--cache-dir", GinkgoT().TempDir())
		Expect(err).NotTo(HaveOccurred())
		Expect(io.ReadAll(output)).To(ContainSubstring("wiki"))
	})

	// This test needs controllers, a scheduler and a node, which upstream's envtest programs lack.
	It("rolls a new image out, and takes its pods along when it goes", Label("rollout"), func(ctx SpecContext) {
		site := website("blog", "blog:1")
		pods := komega.ObjectList(&corev1.PodList{}, client.MatchingLabels{"website": "blog"})
		Expect(k8sClient.Create(ctx, site)).To(Succeed())
		Eventually(komega.Object(site)).Should(HaveField("Status.ServedImage", "blog:1"))

		Eventually(komega.Update(site, func() { site.Spec.Image = "blog:2" })).Should(Succeed())
		Eventually(komega.Object(site)).Should(HaveField("Status.ServedImage", "blog:2"))
		renewed := And(
			HaveField("Status.Phase", corev1.PodRunning),
			HaveField("Spec.Containers", ConsistOf(HaveField("Image", "blog:2"))),
		)
		Eventually(pods).Should(HaveField("Items", ConsistOf(renewed, renewed)))

		Expect(k8sClient.Delete(ctx, site)).To(Succeed())
		Eventually(pods).Should(HaveField("Items", BeEmpty()))
	})
})
