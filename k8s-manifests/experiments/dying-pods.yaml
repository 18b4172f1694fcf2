# orrery chaos run k8s-manifests/experiments/dying-pods.yaml, or kubectl apply -f it while orrery chaos controller runs.
apiVersion: chaos.orrery.local/v1
kind: Experiment
metadata:
  name: dying-pods
spec:
  question: A pod dies every five seconds while the controller manager is slow. Do two of three stay ready?
  setup:
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: web }
    spec:
      replicas: 3
      selector: { matchLabels: { app: web } }
      template:
        metadata: { labels: { app: web } }
        spec:
          containers: [{ name: web, image: "orrery.local/hello:1" }]
  faults:
  - { kind: kill, podLabels: app=web, count: 1, every: 5s, times: 3 }
  - { kind: delay, service: controller-manager, delay: 300ms, duration: 15s }
  probes:
  - { kind: budget, podLabels: app=web, minAvailable: 2 }
  - { kind: rollout, deployment: web }
