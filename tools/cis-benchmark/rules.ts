import type { PointlessRules, Rule, TestReference } from './rule.ts';

/** Sections of version 1.12, and how many rules each has. Section 5 is about what people run in a cluster. */
export const sections = [
  { id: '1.1', title: 'Files of the control plane', rules: 21 },
  { id: '1.2', title: 'API server', rules: 30 },
  { id: '1.3', title: 'Controller manager', rules: 7 },
  { id: '1.4', title: 'Scheduler', rules: 2 },
  { id: '2', title: 'etcd', rules: 7 },
  { id: '3.1', title: 'Users', rules: 3 },
  { id: '3.2', title: 'Audit', rules: 2 },
  { id: '4.1', title: 'Files of nodes', rules: 10 },
  { id: '4.2', title: 'Kubelet', rules: 14 },
  { id: '4.3', title: 'kube-proxy', rules: 1 },
] as const;

const openPorts = 'test/security/open-ports.test.ts';
const ports: TestReference = [
  openPorts,
  'listens for the API and on the kubelet, by TLS only, and for streams that the kubelet has asked for',
];
const profiles: TestReference = [openPorts, 'no server shows its profile, not even to the administrator'];
const suites: TestReference = [
  openPorts,
  'takes no cipher suite on the port of the %s that is weak, or whose keys outlive the connection',
];
const admission: TestReference = [
  'test/security/default-admission.test.ts',
  'the admission plugins that guard accounts, namespaces and nodes run by default, and none that lets everything pass',
];
const configured = 'test/api/admission/configured-admission.test.ts';
const roles = 'test/security/access/rbac.test.ts';
const accountTokens = 'apps/apiserver/src/authentication/service-account/service-account-authenticator.test.ts';
const etcdTls = 'test/storage/etcd/tls.test.ts';
const kubeletAccess = 'test/node/kubelet-access.test.ts';
const privateFiles: TestReference = [
  'test/cli/private-files.machine.test.ts',
  'lets nobody but its owner read keys, passwords and Secrets',
];

const brokerTls: TestReference = [
  'test/security/broker-tls.test.ts',
  'refuses a client without a certificate, with an expired one, and with one of another authority',
];
const broker = 'They use NATS with mutual TLS and a separate CA, and each service has a password.';
const strongSuites = 'TLS 1.2 and 1.3, with the suites of the benchmark’s list.';

export const rules: readonly Rule[] = [
  {
    ids: ['1.1.9', '1.1.11', '1.1.13', '1.1.15', '1.1.17', '1.1.20', '1.1.21'],
    name: 'modes of network configuration, stored objects, kubeconfig, service settings, certificates, keys',
    holds: 'yes',
    how: 'All of them are in the data directory: 0600, and 0700 for directories, also for what an earlier version has left.',
    test: privateFiles,
  },
  {
    ids: ['1.1.10', '1.1.14', '1.1.16', '1.1.18', '1.1.19'],
    name: 'owner of the same files',
    holds: 'yes',
    how: 'They belong to the user that starts the cluster: root, where containers are real.',
    test: privateFiles,
  },
  {
    ids: ['1.1.12'],
    name: 'a user of its own for stored objects',
    holds: 'no',
    how: 'Storage runs as the user that starts the cluster, like all services.',
  },
  {
    ids: ['1.2.1'],
    name: 'no anonymous requests',
    holds: 'partly',
    how: 'They are let in, as in upstream, but may read health and version only. `--authentication-config` can turn them off.',
    test: [openPorts, 'may not read %s'],
  },
  {
    ids: ['1.2.2'],
    name: 'no static tokens',
    holds: 'yes',
    how: 'There are none without `--token-auth-file`.',
    test: ['apps/orrery/src/command-line/command-line.test.ts', 'has defaults for everything'],
  },
  {
    ids: ['1.2.3'],
    name: 'no external IPs of Services',
    holds: 'no',
    how: 'Off, as in upstream: `--enable-admission-plugins DenyServiceExternalIPs`.',
    test: [configured, 'keeps Services from taking addresses that are not theirs'],
  },
  {
    ids: ['1.2.4'],
    name: 'client certificate for kubelets',
    holds: 'yes',
    how: 'The API server has its own client certificate. Its user has upstream’s role for kubelets, and no other.',
    test: ['test/security/kubelet-connection.test.ts', 'shows its own certificate, which is of no group'],
  },
  {
    ids: ['1.2.5'],
    name: 'check of kubelets’ certificates',
    holds: 'yes',
    how: 'Only the cluster CA counts, and the name of the node or its address.',
    test: [
      'test/security/kubelet-connection.test.ts',
      'asks nothing of a server that another authority calls a kubelet',
    ],
  },
  {
    ids: ['1.2.6', '1.2.8'],
    name: 'RBAC instead of AlwaysAllow',
    holds: 'yes',
    how: 'On unless `--authorization-config` omits it.',
    test: [roles, 'allow what a rule says in the namespace of the binding, and nothing else'],
  },
  {
    ids: ['1.2.7'],
    name: 'Node authorizer',
    holds: 'yes',
    how: 'On unless `--authorization-config` omits it.',
    test: ['test/security/access/node-authorization.test.ts', 'loses access with the pod'],
  },
  {
    ids: ['1.2.9'],
    name: 'limit on events',
    holds: 'no',
    how: 'Off, as in upstream: `--enable-admission-plugins EventRateLimit`, with a configuration.',
    test: [configured, 'takes a burst of events and refuses the rest, until time has passed'],
  },
  {
    ids: ['1.2.10', '1.2.12', '1.2.13'],
    name: 'admission: accounts and namespaces guarded, not everything admitted',
    holds: 'yes',
    how: 'Upstream’s default.',
    test: admission,
  },
  {
    ids: ['1.2.11'],
    name: 'images pulled for each pod',
    holds: 'no',
    how: 'Off, as in upstream: `--enable-admission-plugins AlwaysPullImages`.',
    test: [configured, 'pull their images anew, and may be changed otherwise'],
  },
  {
    ids: ['1.2.14'],
    name: 'admission: nodes write only what is theirs',
    holds: 'yes',
    how: 'NodeRestriction is on by default.',
    test: ['test/security/access/node-restriction.test.ts', 'evicts and deletes its own pods only'],
  },
  { ids: ['1.2.15'], name: 'no profiling', holds: 'yes', how: 'There are no such paths.', test: profiles },
  {
    ids: ['1.2.16'],
    name: 'audit log',
    holds: 'no',
    how: 'Off until `--audit-policy` names a policy.',
    test: ['test/api/request-pipeline.test.ts', 'writes down what the policy asks for'],
  },
  {
    ids: ['1.2.17', '1.2.18', '1.2.19'],
    name: 'old audit logs kept',
    holds: 'partly',
    how: 'Once there is a log: 100 files of 100 MB, for 366 days.',
    test: ['apps/apiserver/src/audit/audit-sink.test.ts', 'keeps old files for as many days as wanted'],
  },
  {
    ids: ['1.2.20'],
    name: 'time limit of requests',
    holds: 'yes',
    how: 'One minute.',
    test: ['apps/apiserver/src/pipeline/request-deadline.test.ts', '%s ends with 504 after %s, and is told so'],
  },
  {
    ids: ['1.2.21'],
    name: 'tokens are revoked with their ServiceAccount',
    holds: 'yes',
    how: 'And with the pod, node or Secret that they are bound to, and with their time.',
    test: [accountTokens, 'ends with its time and with what it is bound to'],
  },
  {
    ids: ['1.2.22'],
    name: 'key for tokens',
    holds: 'yes',
    how: 'Each cluster has its own, which signs nothing else.',
    test: [accountTokens, 'holds while keys are rotated, as long as its own is known'],
  },
  {
    ids: ['1.2.23', '1.2.26'],
    name: 'certificates between API server and storage',
    holds: 'yes',
    how: `${broker} An etcd cluster (\`--storage etcd://…\`) is reached with the certificates that its URL names.`,
    test: brokerTls,
  },
  { ids: ['1.2.24'], name: 'API by TLS', holds: 'yes', how: 'There is no other port.', test: ports },
  {
    ids: ['1.2.25'],
    name: 'client certificates',
    holds: 'yes',
    how: 'Of the cluster CA.',
    test: ['test/security/access/authentication.test.ts', 'is known by its certificate, and by which one'],
  },
  {
    ids: ['1.2.27', '1.2.28'],
    name: 'objects encrypted at rest',
    holds: 'no',
    how: 'Off until `--encryption-provider-config` says how.',
    test: [
      'test/security/encryption/encrypted-storage.test.ts',
      'are ciphertext in the store, on its disk and in the registry log, and plain text for the API server',
    ],
  },
  { ids: ['1.2.29'], name: 'strong cipher suites', holds: 'yes', how: strongSuites, test: suites },
  {
    ids: ['1.2.30'],
    name: 'short-lived tokens in pods',
    holds: 'no',
    how: 'The token that each pod gets is bound to it, but good for a year, as in upstream. No option changes that.',
    test: [
      'apps/apiserver/src/authentication/service-account/token-life.test.ts',
      'is a year where admission has put the token into a pod',
    ],
  },
  {
    ids: ['1.3.1'],
    name: 'terminated pod garbage collection',
    holds: 'yes',
    how: 'Beyond `--terminated-pod-gc-threshold`, by default 12,500, evicted pods go, then the oldest.',
    test: [
      'test/controllers/ended-pods.test.ts',
      'keeps as many ended pods as asked: the newest, of one second the last by name',
    ],
  },
  {
    ids: ['1.3.2', '1.4.1'],
    name: 'controller manager and scheduler: no profiling',
    holds: 'yes',
    how: 'Their ports show health, metrics and configuration.',
    test: [
      'test/cluster/services/monitoring.test.ts',
      'shows metrics and configuration to the administrator, and no profile',
    ],
  },
  {
    ids: ['1.3.7', '1.4.2'],
    name: 'controller manager and scheduler: ports not open to others',
    holds: 'partly',
    how: 'With real containers they also listen on the gateway of the pods, for a Prometheus in a pod, and with `--node-ip` on all addresses: by TLS, and for clients with permission to read metrics. `--controller-manager-port 0` and `--scheduler-port 0` close them.',
    test: ['test/cluster/services/monitoring.test.ts', 'shows them to no client that is unknown or has no right'],
  },
  {
    ids: ['1.3.3'],
    name: 'an account for each controller',
    holds: 'yes',
    how: 'With upstream’s role for it: [RBAC permissions](rbac-permissions.md).',
    test: [
      'tools/rights/rights.long.test.ts',
      'finds docs/reference/rbac-permissions.md as the audit log has it; `npm run rights` writes it anew',
    ],
  },
  {
    ids: ['1.3.4'],
    name: 'tokens signed with the cluster’s key',
    holds: 'yes',
    how: 'The API server signs them.',
    test: [
      'test/security/access/authentication.test.ts',
      'is a service account with a token that kubectl has asked for',
    ],
  },
  {
    ids: ['1.3.5'],
    name: 'the cluster CA in pods',
    holds: 'yes',
    how: 'Next to the token.',
    test: [
      'test/controllers/workloads/service-accounts.test.ts',
      'give a container its namespace, the cluster CA and a token with their user and groups',
    ],
  },
  {
    ids: ['1.3.6', '4.2.10', '4.2.11'],
    name: 'kubelets’ certificates renewed',
    holds: 'yes',
    how: 'The launcher makes new ones in time, and hands them to running services.',
    test: ['test/cluster/services/certificate-renewal.long.test.ts', 'are renewed in time, and nothing is refused'],
  },
  {
    ids: ['2.1', '2.2', '2.3'],
    name: 'etcd’s clients by TLS, with certificates',
    holds: 'yes',
    how: 'Storage serves them only with `--etcd-port`, and then on loopback.',
    test: [etcdTls, 'serves nobody without one, nor one of another authority'],
  },
  {
    ids: ['2.4', '2.5', '2.6'],
    name: 'certificates between members',
    holds: 'yes',
    how: broker,
    test: brokerTls,
  },
  {
    ids: ['2.7'],
    name: 'a separate CA for etcd',
    holds: 'yes',
    how: 'No certificate of the cluster opens its port.',
    test: [
      'test/security/etcd-authority.test.ts',
      'clients of storage’s etcd API have an authority of their own: no certificate of the cluster opens it',
    ],
  },
  {
    ids: ['3.1.1'],
    name: 'people without client certificates',
    holds: 'no',
    how: 'The kubeconfig in the data directory is one of `system:masters`. For people there is `--authentication-config`.',
  },
  {
    ids: ['3.2.1', '3.2.2'],
    name: 'audit policy',
    holds: 'no',
    how: 'None by default; `--audit-policy` takes upstream’s files.',
    test: ['apps/apiserver/src/audit/read-audit-policy.test.ts', 'is read as upstream has it'],
  },
  {
    ids: ['4.1.7', '4.1.8', '4.1.9', '4.1.10'],
    name: 'owner and modes of the kubelet’s settings, which contain its CA',
    holds: 'yes',
    how: 'They are in the data directory as well.',
    test: privateFiles,
  },
  {
    ids: ['4.2.1'],
    name: 'no anonymous requests',
    holds: 'yes',
    how: 'A client without certificate or token gets 401.',
    test: [kubeletAccess, 'and not a client without a certificate, however often it comes back'],
  },
  {
    ids: ['4.2.2'],
    name: 'delegated authorization',
    holds: 'yes',
    how: 'The API server authorizes each certificate and token.',
    test: [kubeletAccess, 'and asks what the user of any other certificate may do'],
  },
  {
    ids: ['4.2.3'],
    name: 'client certificates',
    holds: 'yes',
    how: 'Of the cluster CA.',
    test: [kubeletAccess, 'but any number of times one that has shown its certificate'],
  },
  {
    ids: ['4.2.4', '4.2.9'],
    name: 'one port, by TLS',
    holds: 'yes',
    how: 'There is no port for reading. The container runtime has one on loopback for exec and the like: plain HTTP, each connection by a URL that is good once.',
    test: ports,
  },
  {
    ids: ['4.2.5'],
    name: 'idle timeout of streams',
    holds: 'no',
    how: 'A session of exec, attach or port-forward lasts until one side ends it.',
  },
  {
    ids: ['4.2.7'],
    name: 'hostname as node name',
    holds: 'no',
    how: 'Nodes are called `node-1`, `node-2`, …, since several share a host. Their certificates have these names.',
  },
  {
    ids: ['4.2.8'],
    name: 'events not lost to a limit',
    holds: 'yes',
    how: 'Repeated ones are counted; one object may have 25 at once, and then one every five minutes, as in upstream.',
    test: [
      'libs/client/src/events/event-correlator.test.ts',
      'combines many similar events, and silences an object that has too many',
    ],
  },
  { ids: ['4.2.12'], name: 'strong cipher suites', holds: 'yes', how: strongSuites, test: suites },
  { ids: ['4.2.13'], name: 'limit on a pod’s processes', holds: 'no', how: 'None by default. Set `podPidsLimit`.' },
  {
    ids: ['4.2.14'],
    name: 'system calls filtered (seccomp)',
    holds: 'no',
    how: 'Unconfined by default, as in upstream. Set `seccompDefault` in the kubelet configuration.',
  },
  {
    ids: ['4.3.1'],
    name: 'metrics not open to others',
    holds: 'yes',
    how: 'Its metrics port listens on loopback only.',
    test: ['test/network/proxy-modes.long.machine.test.ts', 'serves its metrics on loopback only'],
  },
];

export const pointlessRules: readonly PointlessRules[] = [
  {
    ids: ['1.1.1', '1.1.2', '1.1.3', '1.1.4', '1.1.5', '1.1.6', '1.1.7', '1.1.8'],
    reason: 'The control plane does not run in pods, so there are no files of such pods.',
  },
  { ids: ['3.1.2', '3.1.3'], reason: 'No token is made for people; whether they use one is up to them.' },
  { ids: ['4.1.1', '4.1.2'], reason: 'The launcher starts kubelets, not systemd.' },
  {
    ids: ['4.1.3', '4.1.4', '4.1.5', '4.1.6'],
    reason: 'Kubelet and kube-proxy have no kubeconfig: they use the bus.',
  },
  { ids: ['4.2.6'], reason: 'Kubelets write no iptables rules; kube-proxy keeps its own chains.' },
];
