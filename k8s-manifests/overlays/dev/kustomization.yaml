# Written by `npm run manifests` from libs/deploy.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../nats
  - ../../storage
  - ../../apiserver
  - ../../controller-manager
  - ../../scheduler
replicas:
  - name: nats
    count: 1
  - name: storage
    count: 1
  - name: apiserver
    count: 1
  - name: controller-manager
    count: 1
  - name: scheduler
    count: 1
