allows one eviction:
  - {create Pod/a: &lingering {metadata: {annotations: {script: linger}}}, create Pod/b: {}}
  - create PodDisruptionBudget/a: {spec: {minAvailable: 1}}
  - evict: a
  - evict: b
follows the scale of a Deployment:
  - create Deployment/a: {spec: {replicas: 3}}
  - create PodDisruptionBudget/a: {spec: {maxUnavailable: 50%}}
  - script Pod#0: unready
reports missing and unmanaged pods:
  - create PodDisruptionBudget/a: {spec: {maxUnavailable: 1}}
  - create Pod/a: {}
fails for an owner without a scale:
  - create DaemonSet/a: {}
  - create PodDisruptionBudget/a: {spec: {maxUnavailable: 1}}
covers all pods with an empty selector:
  - {create Pod/a: *lingering, create Pod/b: {metadata: {annotations: {script: unready}}}}
  - create PodDisruptionBudget/a: {spec: {minAvailable: 2, selector: {matchLabels: null}}}
  - {evict: a, evict too: b}
  - patch PodDisruptionBudget/a: {spec: {unhealthyPodEvictionPolicy: AlwaysAllow}}
  - evict: b
