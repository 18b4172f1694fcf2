follow readiness and termination:
  - create Service/a: {metadata: {labels: {team: shop}}, spec: {selector: &selector {app: a}}}
  - {create Pod/a: {metadata: {annotations: {script: linger}}}, create Pod/b: &unready {metadata: {annotations: {script: unready}}}}
  - delete Pod/a: {}
  - delete Service/a: {}
publish hostnames and unready pods of a headless Service:
  - {create Pod/a: {spec: {hostname: first, subdomain: a}}, create Pod/b: *unready}
  - create Service/a: {spec: {selector: *selector, clusterIP: None, publishNotReadyAddresses: true, ports: null}}
resolve a named port for each pod:
  - create Pod/a: {spec: {containers: [{name: main, image: hello, ports: [{name: web, containerPort: 8080}]}]}}
    create Pod/b: {spec: {containers: [{name: main, image: hello, ports: [{name: web, containerPort: 9090}]}]}}
    create Pod/c: {}
  - create Service/a: {spec: {selector: *selector, ports: [{name: web, port: 80, targetPort: web, appProtocol: http}]}}
are mirrored for a Service without a selector:
  - create Service/a: {}
    create Endpoints/a: {subsets: [{addresses: [{ip: 192.0.2.7}], notReadyAddresses: [{ip: 192.0.2.8}], ports: [{port: 80}]}]}
  - delete Endpoints/a: {}
carry hints, and follow a changed selector:
  - create Pod/a: {}
  - create Service/a: {spec: {selector: *selector, trafficDistribution: PreferClose}}
  - patch Service/a: {spec: {selector: {app: b}}}
  - patch Service/a: {spec: {selector: null}}
