- title: selectors
  objects:
    Pod/web: &web {metadata: {labels: {app: web}}, spec: {containers: [{name: c, ports: [{name: http, containerPort: 8080}]}]}}
    Pod/other/db: {metadata: {labels: {store: db}}}
    Deployment/idle: &idle {spec: {replicas: 0, template: {metadata: {labels: {app: idle}}}}, status: {}}
    Service/typo: {spec: {selector: {app: webb}}}
    Service/key: {spec: {selector: {run: web}}}
    Service/db: {spec: {selector: {store: db}}}
    Service/idle: {spec: {selector: {app: idle}}}
    Service/standby: {spec: {selector: {app: web, role: standby}}}
    Service/kube-system/etcd-metrics: {spec: {clusterIP: None, selector: {component: etcd}}}
    Service/new: {metadata: {creationTimestamp: '2030-01-01T00:59:55Z'}, spec: {selector: {app: new}}}
    Service/manual: {spec: {}}
  problem:
    Service/typo: app=webb matches no pod; Pod web has the label app=web
    Service/key: Pod web has the label app=web
    Service/db: Pod other/db matches, but is in another namespace
  healthy: {Service/idle: Deployment idle is scaled to zero}
  progressing: {Service/new: matches no pod}
  unknown: {Service/standby: no label role, Service/manual: no selector}
- title: pods that could not be listed
  unlisted: [Pod]
  objects:
    Service/web: &service {spec: {selector: {app: web}, ports: [{port: 80, targetPort: http}]}}
  unknown: {Service/web: no known problem}
- title: ports and load balancers
  objects:
    Pod/web: *web
    Service/web: *service
    Service/name: {spec: {selector: {app: web}, ports: [{port: 80, targetPort: www}]}}
    Service/number: {spec: {selector: {app: web}, ports: [{port: 80}]}}
    Service/udp: {spec: {selector: {app: web}, ports: [{port: 8080, protocol: UDP}]}}
    Service/partly: {spec: {selector: {app: web}, ports: [{port: 8080}, {port: 9, targetPort: metrics}]}}
    Service/outside: {spec: {type: LoadBalancer, selector: {app: web}}}
  problem: {Service/name: 'targetPort www, but its pods declare only 8080 (http)', Service/outside: no load balancer controller}
  unknown: {Service/number: 'targetPort 80, but', Service/udp: 8080/UDP}
  healthy: {Service/web: 1 of 1 pod ready, Service/partly: targetPort metrics}
- title: a failing pod behind an Ingress
  objects:
    Pod/web:
      metadata: {labels: {app: web}}
      status: {phase: Pending, containerStatuses: [{name: c, state: {waiting: {reason: ImagePullBackOff}}}]}
    Service/web: *service
    Ingress/web: {spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}}
  problem: {Pod/web: pull, Service/web: because Pod web, Ingress/web: because Pod web}
- title: Ingresses
  objects:
    Pod/web: *web
    Service/web: *service
    Ingress/other/away: {spec: {rules: [{host: a.test, http: {paths: [{backend: {service: {name: web, port: {number: 80}}}}]}}]}}
    Ingress/port: {spec: {defaultBackend: {service: {name: web, port: {number: 8080}}}}}
    Ingress/action: {spec: {defaultBackend: {service: {name: redirect, port: {name: use-annotation}}}}}
    Ingress/tls: {spec: {tls: [{secretName: site}]}}
    Ingress/class: {spec: {ingressClassName: nginx}}
    Ingress/classless: {spec: {}}
    Ingress/served: {spec: {ingressClassName: gce}, status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}}
  problem:
    Ingress/other/away: does not exist in namespace other, only in shop
    Ingress/port: has no port 8080, only 80
    Ingress/action: actions.redirect
    Ingress/tls: Secret site does not exist
    Ingress/class: IngressClass nginx does not exist
  unknown: {Ingress/classless: names no IngressClass}
  healthy: {Ingress/served: 192.0.2.1}
- title: the Gateway API
  group: gateway.networking.k8s.io
  objects:
    Pod/web: *web
    Service/web: *service
    GatewayClass//edge: {spec: {controllerName: example.org/edge}}
    Gateway/classless: {spec: {gatewayClassName: gone}}
    Gateway/tls: {spec: {gatewayClassName: edge, listeners: [{name: https, tls: {certificateRefs: [{name: site}]}}]}}
    Gateway/main: {spec: {gatewayClassName: edge, listeners: [{name: own}, {name: open, allowedRoutes: {namespaces: {from: All}}}]}}
    ReferenceGrant/friend: {spec: {from: [{kind: HTTPRoute, namespace: friend}], to: [{kind: Service}]}}
    HTTPRoute/friend/web: &route {spec: {parentRefs: [{name: main, namespace: shop}], rules: [{backendRefs: [{name: web, namespace: shop, port: 80}]}]}}
    HTTPRoute/other/web: *route
    HTTPRoute/other/own: {spec: {parentRefs: [{name: main, namespace: shop, sectionName: own}]}}
    HTTPRoute/section: {spec: {parentRefs: [{name: main, sectionName: www}]}}
    HTTPRoute/host:
      spec: {parentRefs: [{name: main}]}
      status: {parents: [{parentRef: {name: main}, conditions: [{type: Accepted, status: 'False', reason: NoMatchingListenerHostname, lastTransitionTime: '2030-01-01T00:00:00Z'}]}]}
  problem:
    Gateway/classless: GatewayClass gone does not exist
    Gateway/tls: Secret site does not exist
    HTTPRoute/other/web: no ReferenceGrant
    HTTPRoute/other/own: allowedRoutes include namespace other
    HTTPRoute/section: has no listener www
    HTTPRoute/host: NoMatchingListenerHostname
- title: NetworkPolicies
  objects:
    Pod/web: *web
    Service/web: *service
    NetworkPolicy/closed: {spec: {policyTypes: [Ingress, Egress], ingress: [{ports: [{port: 80}], from: [{podSelector: {matchLabels: {app: front}}}]}]}}
    NetworkPolicy/idle: {spec: {podSelector: {matchLabels: {app: gone}}}}
  unknown: {Service/web: 'NetworkPolicy closed: no ingress rule allows port 8080'}
  healthy: {Pod/web: UDP port 53, NetworkPolicy/idle: matches no pod, NetworkPolicy/closed: but there are none}
- title: names of Services
  objects:
    Service/other/db: {spec: {ports: [{port: 5432}]}}
    Pod/short: {spec: {containers: [{name: c, env: [{name: URL, value: 'postgres://me:secret@db/orders'}]}]}}
    Pod/port: {spec: {containers: [{name: c, args: ['--db=db.other.svc:3306']}]}}
    Pod/host: {spec: {hostNetwork: true}}
  healthy: {Pod/short: only in other, Pod/port: has no port 3306, Pod/host: ClusterFirstWithHostNet}
- title: backends of the API server
  objects:
    Deployment/idle: *idle
    Service/idle: {spec: {selector: {app: idle}, ports: [{port: 443}]}}
    ValidatingWebhookConfiguration//strict: {webhooks: [{name: a.test, rules: [{}], clientConfig: {service: {namespace: shop, name: idle}}}]}
    MutatingWebhookConfiguration//lenient: {webhooks: [{name: b.test, failurePolicy: Ignore, rules: [{}], clientConfig: &gone {service: {namespace: shop, name: gone}}}]}
    CustomResourceDefinition//boxes.example.org: {spec: {versions: [{}, {}], conversion: {webhook: {clientConfig: *gone}}}}
  problem: {ValidatingWebhookConfiguration//strict: is scaled to zero, CustomResourceDefinition//boxes.example.org: Service shop/gone does not exist}
  unknown: {MutatingWebhookConfiguration//lenient: skips its webhook}
- title: a webhook with failurePolicy Ignore has rejected a request
  observations:
    webhookFailures: [{resource: mutatingwebhookconfigurations, name: simulated, webhook: a.test, error: did not run, requested: [pods], last: &last {revision: 7, timeMs: 1893459590000}}]
    rejections: [{verb: create, group: '', resource: pods, subresource: '', namespace: shop, name: web, failedWebhook: a.test, last: *last}]
  objects:
    MutatingWebhookConfiguration//simulated: {metadata: {resourceVersion: '7'}, webhooks: [{name: a.test, failurePolicy: Ignore, rules: [{}], clientConfig: {url: 'https://127.0.0.1:1'}}]}
  problem: {MutatingWebhookConfiguration//simulated: blocks writes of pods}
- title: the last call of a webhook has failed
  observations:
    webhookFailures:
      - {resource: validatingwebhookconfigurations, name: dead, webhook: a.test, error: refused, requested: [leases], last: {revision: 7, timeMs: 1893459590000}}
      - {resource: validatingwebhookconfigurations, name: changed, webhook: a.test, error: refused, requested: [pods], last: {revision: 7, timeMs: 1893459590000}}
      - {resource: validatingwebhookconfigurations, name: quiet, webhook: a.test, error: refused, requested: [pods], last: {revision: 7, timeMs: 1893457000000}}
      - {resource: mutatingwebhookconfigurations, name: lenient, webhook: a.test, error: refused, requested: [pods], last: {revision: 7, timeMs: 1893459590000}}
      - {resource: customresourcedefinitions, name: boxes.example.org, webhook: '', error: refused, requested: [boxes.example.org], last: {revision: 7, timeMs: 1893459590000}}
    rejections: [{verb: update, group: coordination.k8s.io, resource: leases, subresource: '', namespace: kube-node-lease, name: two, failedWebhook: a.test, last: {timeMs: 1893459590000}}]
  objects:
    ValidatingWebhookConfiguration//dead: &byUrl {webhooks: [{name: a.test, rules: [{}], clientConfig: &url {url: 'https://127.0.0.1:1'}}]}
    ValidatingWebhookConfiguration//changed: {metadata: {resourceVersion: '8'}, webhooks: [{name: a.test, rules: [{}], clientConfig: *url}]}
    ValidatingWebhookConfiguration//quiet: *byUrl
    MutatingWebhookConfiguration//lenient: {webhooks: [{name: a.test, failurePolicy: Ignore, rules: [{}], clientConfig: *url}]}
    CustomResourceDefinition//boxes.example.org: {spec: {versions: [{}, {}], conversion: {webhook: {clientConfig: *url}}}}
    Node//two: &silent {spec: {}, status: {conditions: [{type: Ready, status: Unknown}]}}
    Node//three: *silent
  problem:
    ValidatingWebhookConfiguration//dead: 'blocks writes of leases: the last call of its webhook a.test failed 10s ago (refused); start'
    CustomResourceDefinition//boxes.example.org: the last call of its conversion webhook failed
    Node//two: is not ready because ValidatingWebhookConfiguration dead blocks writes
    Node//three: its kubelet has stopped reporting
  healthy: {ValidatingWebhookConfiguration//quiet: may not work}
  unknown: {MutatingWebhookConfiguration//lenient: 'skips its webhook a.test, whose last call failed'}
