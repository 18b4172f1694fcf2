//go:build ignore

// Prints the life of each feature gate of the required Kubernetes.
package main

import (
	"encoding/json"
	"log"
	"os"

	"k8s.io/apiserver/pkg/util/feature"
	_ "k8s.io/kubernetes/pkg/features"
)

func main() {
	lives := map[string][]map[string]any{}
	for name, specs := range feature.DefaultMutableFeatureGate.GetAllVersioned() {
		for _, spec := range specs {
			step := map[string]any{"minor": spec.Version.Minor(), "isOn": spec.Default, "isLocked": spec.LockToDefault}
			lives[string(name)] = append(lives[string(name)], step)
		}
	}
	if err := json.NewEncoder(os.Stdout).Encode(lives); err != nil {
		log.Fatal(err)
	}
}
