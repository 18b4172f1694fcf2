apiVersion: v1
kind: ConfigMap
metadata:
  name: "{{ name }}-seed"
  annotations: {helm.sh/hook: pre-install, helm.sh/hook-weight: "-5", helm.sh/hook-delete-policy: before-hook-creation}
data: {seed: "42"}
---
apiVersion: v1
kind: Pod
metadata:
  name: "{{ name }}-prepare"
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "0"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    simulation.orrery.dev/main.exit-code: "0"
spec:
  restartPolicy: Never
  containers: [{name: main, image: "migrate:1", command: [migrate], envFrom: [{configMapRef: {name: "{{ name }}-seed"}}]}]
---
apiVersion: v1
kind: Pod
metadata:
  name: "{{ name }}-announce"
  annotations:
    helm.sh/hook: post-install
    helm.sh/hook-delete-policy: before-hook-creation
    simulation.orrery.dev/main.exit-code: "0"
spec:
  restartPolicy: Never
  containers: [{name: main, image: "announce:1", command: [announce]}]
---
apiVersion: v1
kind: Pod
metadata:
  name: "{{ name }}-backup"
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: hook-succeeded
    simulation.orrery.dev/main.exit-code: "0"
spec:
  restartPolicy: Never
  containers: [{name: main, image: "backup:1", command: [backup]}]
