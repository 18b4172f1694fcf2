module orrery.dev/control

go 1.22.0

// Old versions: Go builds with the highest that any module requires, so newer ones would upgrade the user's project.
require (
	k8s.io/apimachinery v0.30.0
	k8s.io/client-go v0.30.0
)
