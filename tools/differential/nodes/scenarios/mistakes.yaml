# Mistakes of chart authors, and things that only look like one. README.md explains the fields.
probes:
  liveness port name unknown: {app: {livenessProbe: {httpGet: {port: admin}}}}
  readiness port name unknown: {app: {readinessProbe: {tcpSocket: {port: admin}}}}
  startup port name unknown: {app: {startupProbe: {httpGet: {port: 80-admin}}}}
  readiness on a closed port: {app: {readinessProbe: {httpGet: {port: 7}}}, needsImage: true}
  liveness on a missing path: {app: {livenessProbe: {httpGet: {port: http, path: /healthz}}}, needsImage: true}
  readiness binary missing: {app: {readinessProbe: {exec: {command: [pg_isready]}}}, needsImage: true}
  readiness command fails: {app: {readinessProbe: {exec: {command: [sh, -c, exit $code]}}}}
  liveness command fails: {app: {livenessProbe: {exec: {command: ['false']}}}}
  startup command fails: {app: {startupProbe: {exec: {command: ['false']}}}}
  readiness command too slow: {app: {readinessProbe: {exec: {command: [sleep, '4']}, timeoutSeconds: 1}}}
  readiness delayed for an hour: {app: {readinessProbe: {tcpSocket: {port: http}, initialDelaySeconds: 3600}}}
  readiness gate never set: {pod: {readinessGates: [{conditionType: example.com/registered}]}}
ports:
  targetPort name unknown: {service: {clusterIP: '', ports: [{port: 80, targetPort: web}]}, port: 80}
  targetPort number wrong: {service: {clusterIP: '', ports: [{port: 80, targetPort: 7}]}, port: 80, needsImage: true}
  targetPort left out: {service: {clusterIP: '', ports: [{port: 80}]}, port: 80, needsImage: true}
  test on another port: {service: {clusterIP: ''}, port: 81}
  Service port is UDP: {service: {clusterIP: '', ports: [{port: 80, targetPort: $port, protocol: UDP}]}, port: 80}
  undeclared port is served:
    first: httpd -p 7070 -h /www
    service: {clusterIP: '', ports: [{port: 80, targetPort: 7070}]}
    port: 80
services:
  selector matches nothing: {service: {selector: {app: web, tier: front}}}
  selector left out: {service: {selector: {}}, needsImage: true}
  name misspelled: {host: wbe}
  name in another namespace: {host: web.default}
  cluster domain misspelled: {host: web.$ns.svc.cluster.lokal}
  headless with a mapped port: {service: {clusterIP: None, ports: [{port: 80, targetPort: http}]}, port: 80, needsImage: true}
  unready pod is published:
    service: {publishNotReadyAddresses: true}
    pod: {readinessGates: [{conditionType: example.com/joined}]}
  pod name without a subdomain: {service: {clusterIP: None}, host: web.web, port: $port}
  pod name with a subdomain: {service: {clusterIP: None}, pod: {hostname: one, subdomain: web}, host: one.web, port: $port}
  alias by ExternalName: {host: alias}
  alias to a short name: {host: short-alias}
  test uses the DNS of the node: {test: {dnsPolicy: Default}}
  local traffic only: {service: {internalTrafficPolicy: Local}}
policies:
  all ingress denied: {policy: {policyTypes: [Ingress]}}
  all egress denied: {policy: {policyTypes: [Egress]}}
  egress without DNS: {policy: {policyTypes: [Egress], egress: [{to: [{podSelector: {}}]}]}}
  egress with DNS: {policy: {policyTypes: [Egress], egress: [{to: [{podSelector: {}}]}, {ports: [{port: 53, protocol: UDP}]}]}}
  DNS allowed only over TCP: {policy: {policyTypes: [Egress], egress: [{to: [{podSelector: {}}]}, {ports: [{port: 53}]}]}}
  egress implies ingress: {policy: {egress: [{}]}}
  Service port instead of the pod's: {policy: {ingress: [{ports: [{port: 80}]}]}}
  port by name: {policy: {ingress: [{ports: [{port: http}]}]}}
  port range: {policy: {ingress: [{ports: [{port: 3000, endPort: 8080}]}]}}
  client lacks the label: {policy: {ingress: [{from: [{podSelector: {matchLabels: {client: 'true'}}}]}]}}
  peers joined by and:
    policy: {ingress: [{from: [{podSelector: {matchLabels: {app: test}}, namespaceSelector: {matchLabels: {team: a}}}]}]}
  peers joined by or:
    policy: {ingress: [{from: [{podSelector: {matchLabels: {app: test}}}, {namespaceSelector: {matchLabels: {team: a}}}]}]}
  policy selects nothing: {policy: {podSelector: {matchLabels: {app: other}}}}
  private addresses excepted: {policy: {ingress: [{from: [{ipBlock: {cidr: 0.0.0.0/0, except: [10.0.0.0/8]}}]}]}}
security:
  non-root with an image of root: {app: {securityContext: {runAsNonRoot: true}}, needsImage: true}
  non-root with user 0: {app: {securityContext: {runAsNonRoot: true, runAsUser: 0}}}
  write to a read-only root: {app: {securityContext: {readOnlyRootFilesystem: true}}, first: echo 1 > /tmp/pid}
  mkdir in a read-only root: {app: {securityContext: {readOnlyRootFilesystem: true}}, first: mkdir -p /tmp/cache}
  read-only root with an emptyDir:
    app: {securityContext: {readOnlyRootFilesystem: true}}
    volume: {name: scratch, emptyDir: {}}
    first: mkdir -p /tmp /scratch/a; touch /scratch/a/pid /dev/shm/lock
  user writes to a directory of root: {app: {securityContext: {runAsUser: 1000}}, first: touch /etc/app.conf, needsImage: true}
  Secret only for root:
    app: {securityContext: {runAsUser: 1000}}
    volume: {name: key, secret: {secretName: login, defaultMode: 256}}
    first: cat /key/password
  Secret for another group:
    app: {securityContext: {runAsUser: 1000, runAsGroup: 1000}}
    volume: {name: grouped, secret: {secretName: login, items: [{key: password, path: a/b, mode: 288}]}}
    first: cat < /grouped/a/b
  Secret with an fsGroup:
    pod: {securityContext: {runAsUser: 1000, runAsGroup: 1000, fsGroup: 2000}}
    volume: {name: shared, secret: {secretName: login, defaultMode: 256}}
    first: cat /shared/password
  unsafe sysctl: {pod: {securityContext: {sysctls: [{name: net.core.somaxconn, value: '1024'}]}}}
volumes:
  ConfigMap missing: {volume: {name: absent, configMap: {name: absent}}}
  Secret key missing: {volume: {name: keyed, secret: {secretName: login, items: [{key: token, path: token}]}}}
  optional Secret is needed: {volume: {name: maybe, secret: {secretName: absent, optional: true}}, first: cat /maybe/token}
  PVC missing: {volume: {name: data, persistentVolumeClaim: {claimName: absent}}}
  write to a ConfigMap: {volume: {name: conf, configMap: {name: settings}}, first: echo x >> /conf/MODE}
  touch in a ConfigMap: {volume: {name: touched, configMap: {name: settings}}, first: touch /touched/MODE}
  mkdir in a read-only mount: {volume: {name: ro, emptyDir: {}}, mount: {readOnly: true}, first: mkdir /ro/logs}
  rm in a ConfigMap: {volume: {name: kept, configMap: {name: settings}}, first: rm /kept/MODE}
  subPath misspelled: {volume: {name: typo, configMap: {name: settings}}, mount: {subPath: mode}, first: test -f /typo}
  subPath of one key: {volume: {name: single, configMap: {name: settings}}, mount: {subPath: MODE}, first: test -f /single}
  script not executable: {volume: {name: scripts, configMap: {name: settings}}, first: /scripts/check.sh}
  script executable: {volume: {name: tools, configMap: {name: settings, defaultMode: 493}}, first: /tools/check.sh}
  script misspelled: {volume: {name: named, configMap: {name: settings, defaultMode: 493}}, first: /named/chek.sh}
  command not executable: {volume: {name: entry, configMap: {name: settings}}, app: {command: [/entry/check.sh]}}
  mount hides the image's files: {volume: {name: www, emptyDir: {}}, needsImage: true}
environment:
  Secret missing: {app: {envFrom: [{secretRef: {name: absent}}]}}
  ConfigMap key missing: {app: {env: [{name: LEVEL, valueFrom: {configMapKeyRef: {name: settings, key: level}}}]}}
  optional key is needed:
    app: {env: [{name: TOKEN, valueFrom: {secretKeyRef: {name: login, key: token, optional: true}}}]}
    first: test -n "$TOKEN"
  reference before its variable: {app: {env: [{name: URL, value: $(HOST)}, {name: HOST, value: db}]}, first: test "$URL" = db}
  Service link overrides a setting: {first: 'test -z "$WEB_PORT"'}
  downward API: {app: {env: [{name: NS, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}]}, first: test "$NS" = $ns}
images:
  tag misspelled: {app: {image: 'web:one'}, needsImage: true}
  name invalid: {app: {image: 'Web:1'}}
  never pulled: {app: {image: 'other:1', imagePullPolicy: Never}}
  flag unknown: {app: {command: [serve, --foreground]}, needsImage: true}
  command in one string: {app: {command: [sleep 9999]}, needsImage: true}
limits:
  memory without a unit: {app: {resources: {limits: {memory: '512'}}}}
  memory too small for the program:
    app: {resources: {limits: {memory: 24Mi}}, command: [sh, -c, 'sleep 3; exec sort /dev/zero']}
    needsImage: true
  CPU without a unit: {app: {resources: {requests: {cpu: '500'}}}}
  deadline too short: {pod: {activeDeadlineSeconds: 25}}
init containers:
  fails: {init: {name: migrate, run: exit $code}}
  waits for its own Service: {init: {name: own, run: 'until nc -w 1 web 80 </dev/null; do sleep 5; done'}}
  waits for a missing Service: {init: {name: wait, run: 'until nc -w 1 db 5432 </dev/null; do sleep 5; done'}}
  is a server: {init: {name: agent, run: exec serve}, needsImage: true}
  fails once:
    volume: {name: tries, emptyDir: {}}
    init: {name: retry, run: 'test -f /tries/one || { touch /tries/one; exit $code; }'}
sidecars:
  never starts: {init: {name: slow, restartPolicy: Always, run: sleep 9999, startupProbe: {exec: {command: ['false']}, failureThreshold: 999}}}
  never ready: {init: {name: unready, restartPolicy: Always, run: sleep 9999, readinessProbe: {exec: {command: ['false']}}}}
  ignores SIGTERM: {init: {name: logs, restartPolicy: Always, run: tail -f /dev/null}}
  is an ordinary container: {beside: {name: helper, run: sleep 9999}, worker: sleep 1}
hooks:
  postStart fails: {app: {lifecycle: {postStart: {exec: {command: [sh, -c, sleep 1; exit $code]}}}}}
  postStart binary missing: {app: {lifecycle: {postStart: {exec: {command: [sh, -c, sleep 1; register]}}}}, needsImage: true}
  preStop fails: {app: {lifecycle: {preStop: {exec: {command: ['false']}}}}}
  preStop port name unknown: {app: {lifecycle: {preStop: {httpGet: {port: admin}}}}}
termination:
  loop ignores SIGTERM: {worker: 'while true; do sleep 1; done'}
  sleep ignores SIGTERM: {worker: exec sleep 9999}
  trap in a loop: {worker: "trap 'exit $code' TERM; while true; do sleep 1; done"}
  trap behind a long sleep: {worker: "trap 'exit 0' TERM; sleep 9999"}
  trap without exit: {worker: "trap : TERM INT; sleep 9999 & wait"}
  trap slower than the grace period: {worker: "stop() { sleep 60; exit 0; }; trap stop SIGTERM; sleep 9999 & wait"}
  shared PID namespace: {pod: {shareProcessNamespace: true}, worker: exec sleep 9999}
  server ignores SIGTERM: {app: {command: [httpd, -f, -p$port, -h/www]}, needsImage: true}
  exits at once: {worker: echo done}
  termination message: {worker: echo no license > /dev/termination-log; exit $code}
  message from the log: {app: {terminationMessagePolicy: FallbackToLogsOnError}, worker: echo bad flag; exit $code}
