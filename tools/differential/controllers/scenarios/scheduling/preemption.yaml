nominates a node and waits for the victim:
  - create PriorityClass/$ns: {value: 100}
    create Pod/victim: {spec: {nodeName: n1, containers: &large [{name: main, image: linger, resources: {requests: {cpu: '3'}}}]}}
  - create Pod/urgent: &urgent {spec: {priorityClassName: $ns, nodeSelector: {kubernetes.io/hostname: n1}, containers: *large}}
  - {script Pod/victim: ready, until: Successfully assigned}
is off under the policy Never:
  - create PriorityClass/$ns: {value: 100, preemptionPolicy: Never}
    create Pod/a: {spec: {nodeName: n1, containers: *large}}
  - create Pod/urgent: *urgent
spares pods with a budget or a higher priority:
  - create PriorityClass/$ns: {value: 100}
    create PriorityClass/$ns-medium: {value: 50}
    create Pod/guarded: {spec: {nodeName: n1, containers: *large}}
    create Pod/medium: {metadata: &other {labels: {app: b}}, spec: {nodeName: n2, priorityClassName: $ns-medium, containers: *large}}
    create Pod/low: {metadata: *other, spec: {nodeName: n3, containers: *large}}
  - create PodDisruptionBudget/a: {spec: {minAvailable: 1}}
  - create Pod/urgent: {metadata: *other, spec: {priorityClassName: $ns, containers: *large}}
