package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// WebsiteSpec says what to serve.
type WebsiteSpec struct {
	Image string `json:"image"`
	// +kubebuilder:validation:Minimum=0
	Replicas *int32 `json:"replicas,omitempty"`
}

// WebsiteStatus says what is served.
type WebsiteStatus struct {
	// ServedImage is the image of the last finished rollout.
	ServedImage string `json:"servedImage,omitempty"`
}

// +kubebuilder:object:root=true
// +kubebuilder:subresource:status

// Website is an image that some pods serve.
type Website struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   WebsiteSpec   `json:"spec"`
	Status WebsiteStatus `json:"status,omitempty"`
}

// +kubebuilder:object:root=true

// WebsiteList is a page of Websites.
type WebsiteList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Website `json:"items"`
}
