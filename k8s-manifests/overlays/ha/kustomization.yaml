# Written by `npm run manifests` from libs/deploy.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../nats-cluster
  - ../../storage
  - ../../apiserver
  - ../../controller-manager
  - ../../scheduler
replicas:
  - name: nats-cluster
    count: 3
  - name: storage
    count: 3
  - name: apiserver
    count: 3
  - name: controller-manager
    count: 2
  - name: scheduler
    count: 2
