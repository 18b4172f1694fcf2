module orrery.dev/control

go 1.27.0

// The oldest release that works: Go builds with the highest that any module requires, so a later one would upgrade the user's project.
require (
	k8s.io/apimachinery v0.36.0
	k8s.io/client-go v0.36.0
)
