CONTROLLER_GEN ?= go run sigs.k8s.io/controller-tools/cmd/controller-gen@v0.21.0

.PHONY: test generate

test:
	npx --no-install orrery envtest -- go test ./...

# Not ./..., with which controller-gen also enters nested modules, such as the unpacked clients/go.
generate:
	$(CONTROLLER_GEN) object crd webhook rbac:roleName=manager-role paths=./api/... paths=./internal/... output:crd:artifacts:config=config/crd/bases
