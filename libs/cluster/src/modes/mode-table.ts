import type { SpecField } from '../spec/cluster-spec.ts';
import { isMap } from '../spec/value-kinds.ts';
import type { Cell, Condition, Mode, RunModeName, StartMode } from './modes.ts';

/** Every way to start must be decided. `orrery up` keeps a field in the modes that the row does not name. */
type Row = Readonly<Record<StartMode, Cell> & Partial<Record<RunModeName, Cell>>>;

const kept: Cell = [];
const own: Cell = [{ outcome: 'own' }];
const inherited: Cell = [{ outcome: 'inherited' }];
const dropped = (reason: string, when?: Condition): Cell => [{ outcome: 'dropped', reason, when }];
const rejected = (reason: string, when?: Condition): Cell => [{ outcome: 'rejected', reason, when }];

const given: Condition = { text: '', holds: () => true };
const changed: Condition = { text: 'changed', holds: (value, _, before) => String(value) !== String(before) };
const is = (expected: unknown): Condition => ({ text: `\`${expected}\``, holds: (value) => value === expected });
const isNot = (expected: unknown): Condition => ({ text: `not \`${expected}\``, holds: (value) => value !== expected });
const onLoopback = (scheme = ''): Condition => ({
  text: `${scheme && `${scheme} `}on loopback`,
  holds: (url) =>
    String(url).startsWith(scheme) &&
    /[/,@](localhost|127(\.\d+){3}|\[::1\])([:/,]|$)/.test(String(url).split('?')[0] ?? ''),
});
const namesFiles: Condition = { text: 'it names files', holds: hasFileField };
const isOfThisHost: Condition = {
  text: 'on loopback, or it names files',
  holds: (url, ...others) => onLoopback().holds(url, ...others) || /[?&](?!user=)[\w-]+=/.test(String(url)),
};
const isPath: Condition = { text: 'it is a path', holds: (file) => typeof file === 'string' };
const namesHost: Condition = {
  text: 'it names paths, addresses or ports',
  holds: (file) => typeof file === 'string' || hasHostField(file),
};
const onlyObservers: Condition = {
  text: 'only `dashboard`, `recorder` or `log-collector`',
  holds: (names) => /^((dashboard|recorder|log-collector)(,|$))*$/.test(String(names)),
};

const noFlag = rejected('this command has no {flag}');
const ignored = dropped('this command ignores it');
const inOneProcess = dropped('a fork runs in one process');
const staysInside = dropped('a fork reaches nothing outside itself');
const simulatedFork = dropped("a fork's pods are simulated, unless it has --volumes");
const notFromFile = (when?: Condition) => dropped('a snapshot file takes nothing from its host', when);
const originalKeys = dropped('a cluster from a snapshot file has new keys and credentials');
const notDeployed = rejected('a deployment cannot have {flag}');
const notInTests = rejected('a test cluster cannot have {flag}');
const inTheTest = dropped("a test cluster runs in the test's process");
const notOnJoined = dropped('it applies to the first host only');
const oneServerOnly = (when?: Condition) => rejected('a cluster with {flag} cannot have several servers', when);
const needsRoot = rejected('{flag} needs root');
const needsNats = rejected('{flag} needs --bus nats');
const noLoopback = (scheme?: string) =>
  rejected(
    "without root, this {flag} cannot reach the host's loopback; use another address of the host",
    onLoopback(scheme),
  );
const notInDocker = (reason: string, when?: Condition) =>
  rejected(`--driver docker cannot have {flag}: ${reason}`, when);
const noSharedFiles = "the container has none of this host's files";
const noLoopbackInDocker = (scheme?: string) =>
  notInDocker("it does not reach the host's loopback; use another address of the host", onLoopback(scheme));
const noNamedFiles = notInDocker(noSharedFiles, namesFiles);
const ownServer = notInDocker("it reaches neither this host's loopback nor its files", isOfThisHost);
const noOtherHosts = notInDocker('other hosts cannot reach the container');
const noHostFiles = rejected('{flag} names files of this host, which deployed services cannot read', namesFiles);
const realNetwork = '--node-ip and --cni none need real containers';
const needsRealNetwork = rejected(realNetwork);
const networkInMemory = [
  ...rejected(realNetwork, { text: '', holds: (value, { containers }) => value !== 'orrery' && containers !== 'runc' }),
  ...needsNats,
];
const needsRunc = rejected('--publish and --node-mount need --containers runc');
const runsRealContainers = rejected('{flag} runs real containers; omit --bus memory and --containers simulated');
const besideEtcd = rejected('--storage and {flag} exclude each other: no storage service runs beside etcd', given);

/** The configuration of a component of the control plane. */
const configuration: Row = {
  fork: inherited,
  realFork: inherited,
  // Only what is known to stay inside the cluster is kept: the file may come from anybody.
  file: notFromFile(),
  restore: inherited,
  deployment: kept,
  test: kept,
  kind: noFlag,
  envtest: noFlag,
  join: own,
  server: kept,
};
/** The same, where kube-apiserver has such a flag. */
const apiServerFlag: Row = { ...configuration, envtest: kept };
const inEveryFork = { fork: kept, realFork: kept };
const inFile = { file: kept };
const inEveryCopy = { ...inEveryFork, ...inFile, restore: kept };
const inNoFork = (cell: Cell) => ({ fork: cell, realFork: cell });

/** How services are spread over processes. */
const placement: Row = {
  ...configuration,
  ...inNoFork(inOneProcess),
  ...inFile,
  deployment: dropped('each service of a deployment has its own container'),
  test: inTheTest,
  kind: ignored,
  envtest: ignored,
  join: notOnJoined,
};
const hostPort: Row = {
  ...placement,
  ...inNoFork(own),
  file: notFromFile(isNot(0)).concat(own),
  deployment: dropped("a deployment's ports are fixed"),
  test: dropped('a test cluster listens only with the option https'),
  join: own,
};
/** Where logs and traces go. */
const destination: Row = { ...configuration, ...inNoFork(staysInside), kind: ignored, envtest: ignored };
const logUrl: Row = { ...destination, join: dropped('workers inherit it only from several servers') };
const historyLimit: Row = {
  ...destination,
  ...inEveryFork,
  ...inFile,
  test: dropped('the option settings.recorder sets it for a test cluster'),
};
/** What connects real nodes to this host. */
const onThisHost: Row = { ...configuration, fork: simulatedFork, deployment: notDeployed, test: notInTests };
const betweenHosts: Row = {
  ...onThisHost,
  ...inNoFork(dropped('a fork has one host')),
  join: kept,
  docker: noOtherHosts,
};

/** What becomes of each field in each mode. */
export const modeTable: Readonly<Record<SpecField, Row>> = {
  kubernetesVersion: { ...apiServerFlag, ...inEveryCopy, kind: kept, join: kept },
  featureGates: { ...apiServerFlag, ...inEveryCopy, kind: own, join: kept },
  bus: {
    ...placement,
    file: [{ outcome: 'own', when: is('nats') }],
    ...inNoFork(own),
    deployment: dropped('a deployment runs on NATS', is('memory')),
    test: dropped('the option bus sets it for a test cluster', is('nats')),
    server: oneServerOnly(is('memory')),
    kind: kept,
    join: own,
  },
  natsUrl: {
    ...configuration,
    server: oneServerOnly(),
    ...inNoFork(staysInside),
    test: inTheTest,
    memory: rejected('--bus memory and {flag} exclude each other'),
    rootless: noLoopback(),
    docker: ownServer,
  },
  topology: {
    ...configuration,
    ...inFile,
    server: oneServerOnly(),
    ...inNoFork(inOneProcess),
    restore: kept,
    test: inTheTest,
    memory: rejected('{flag} needs --bus nats: its services are processes'),
  },
  processes: {
    ...placement,
    join: dropped('a worker takes it only as a flag of orrery join'),
    memory: rejected('--bus memory and {flag} exclude each other: an in-memory bus does not leave its process'),
  },
  nodeProcesses: {
    ...placement,
    join: own,
    real: rejected('{flag} needs simulated pods'),
    memory: needsNats,
    oneProcess: rejected('{flag} needs --processes or --topology ha'),
  },
  // Kept in one process too: a worker may have separate ones. Deployments have liveness probes.
  restartUnresponsive: { ...placement, ...inNoFork(own), restore: kept, deployment: own, test: own, join: kept },
  containers: {
    ...configuration,
    ...inFile,
    fork: dropped("a fork's pods are simulated, unless it has --volumes", is('runc')),
    realFork: kept,
    restore: kept,
    test: rejected("a test cluster's pods are simulated", is('runc')),
    kind: kept,
  },
  simulatedBackends: { ...configuration, ...inFile, ...inEveryFork, kind: kept },
  classlessVolumes: { ...configuration, ...inEveryCopy },
  runStrict: { ...configuration, ...inFile, ...inEveryFork, kind: kept, envtest: kept },
  controlApi: {
    ...configuration,
    file: own,
    server: oneServerOnly(is(true)),
    ...inNoFork(dropped('a fork is loaded through the control API', is(false))),
    deployment: dropped('the control API needs a launcher', is(true)),
    test: dropped('a test cluster always has it', is(false)),
    kind: kept,
  },
  startTime: { ...apiServerFlag, file: own, ...inNoFork(own), restore: own, server: own, deployment: notDeployed },
  nodes: {
    ...apiServerFlag,
    ...inEveryCopy,
    kind: own,
    multiHost: rejected('--node-ip makes this host one node; omit {flag}, and add others with orrery join'),
    externalRuntime: rejected('--container-runtime-endpoint makes this host one node; omit {flag}'),
  },
  nodeNames: {
    ...configuration,
    server: own,
    ...inEveryCopy,
    deployment: notDeployed,
    kind: own,
    externalRuntime: rejected('{flag} and --container-runtime-endpoint exclude each other'),
    restart: rejected('nodes cannot be renamed', changed),
  },
  port: { ...hostPort, file: own, restore: kept, kind: own, envtest: kept },
  controllers: { ...apiServerFlag, ...inFile, ...inEveryFork, kind: kept },
  terminatedPodGcThreshold: { ...configuration, ...inFile },
  storageReplicas: {
    ...configuration,
    ...inFile,
    server: oneServerOnly(),
    ...inNoFork(dropped('a fork has one storage member')),
    restore: kept,
    deployment: rejected('a deployment takes no {flag}; orrery deployment scale-storage changes its members'),
    etcd: besideEtcd,
    ha: rejected('--topology ha has three storage members; leave out --storage-replicas', isNot(3)),
    restart: rejected('start it so, or move it with orrery backup and orrery restore', changed),
  },
  storage: {
    ...apiServerFlag,
    server: oneServerOnly(),
    ...inNoFork(staysInside),
    restore: rejected('no storage service runs here; back up where the objects are kept'),
    deployment: notDeployed,
    test: notInTests,
    rootless: noLoopback(),
    docker: ownServer,
  },
  historySize: historyLimit,
  historyAge: historyLimit,
  logElasticsearch: logUrl,
  logOtlp: logUrl,
  logLoki: logUrl,
  logConfig: {
    ...destination,
    deployment: dropped('deployed services cannot read its files', namesFiles),
    docker: noNamedFiles,
    join: notOnJoined,
  },
  etcdPort: { ...hostPort, ...inNoFork(dropped('the port belongs to the original')), etcd: besideEtcd },
  dashboardPort: hostPort,
  controllerManagerPort: hostPort,
  schedulerPort: hostPort,
  clusterDns: { ...configuration, ...inFile, realFork: kept, deployment: notDeployed, join: kept },
  publish: {
    ...onThisHost,
    server: notOnJoined,
    ...inNoFork(dropped('the ports belong to the original')),
    kind: own,
    join: notOnJoined,
    simulated: needsRunc,
  },
  nodeMounts: {
    ...onThisHost,
    server: notOnJoined,
    realFork: kept,
    kind: own,
    join: notOnJoined,
    simulated: needsRunc,
    docker: notInDocker(noSharedFiles),
  },
  // Without the driver, nodes have all capabilities of their host, so one file serves both drivers.
  driverCapabilities: {
    ...configuration,
    ...inEveryFork,
    restore: kept,
    deployment: own,
    test: own,
    kind: kept,
    server: own,
  },
  hostPaths: {
    ...onThisHost,
    file: notFromFile(is('host')),
    realFork: kept,
    restore: kept,
    kind: kept,
    join: kept,
    simulated: rejected('{flag} needs --containers runc'),
    docker: notInDocker(noSharedFiles, is('host')),
  },
  likeKind: { ...configuration, ...inFile, realFork: kept, deployment: notDeployed, kind: own, join: notOnJoined },
  dualStack: {
    ...configuration,
    ...inEveryCopy,
    deployment: notDeployed,
    kind: own,
    join: kept,
    // The pod CIDRs of a Node cannot change.
    restart: rejected('start it so, or choose another directory', changed),
  },
  runtimeSocket: {
    ...onThisHost,
    server: notOnJoined,
    realFork: needsRoot,
    join: notOnJoined,
    simulated: runsRealContainers,
    memory: runsRealContainers,
    docker: notInDocker("the container has none of this host's sockets"),
    rootless: needsRoot,
  },
  cni: {
    ...onThisHost,
    realFork: needsRoot,
    join: kept,
    simulated: needsRealNetwork,
    memory: networkInMemory,
    rootless: needsRoot,
  },
  nodeIps: {
    ...onThisHost,
    server: own,
    docker: noOtherHosts,
    realFork: needsRoot,
    simulated: needsRealNetwork,
    memory: networkInMemory,
    rootless: needsRoot,
  },
  tlsSans: {
    ...configuration,
    ...inNoFork(dropped('the names belong to the original')),
    restore: kept,
    deployment: rejected('a deployment takes no {flag}; its certificate has the name of --server'),
    test: notInTests,
  },
  loadBalancerCidr: {
    ...onThisHost,
    ...inNoFork(dropped('the addresses belong to the original')),
    join: kept,
    docker: noOtherHosts,
  },
  announceWithoutQuorum: betweenHosts,
  podTraffic: betweenHosts,
  serverPorts: betweenHosts,
  proxyMode: { ...configuration, ...inFile, realFork: kept, kind: own, join: kept },
  cloudProvider: {
    ...configuration,
    file: notFromFile(isNot('none')),
    ...inNoFork([...dropped('a fork reaches nothing outside itself', isNot('none')), ...inherited]),
    test: rejected('a test cluster cannot have {flag}', isNot('none')),
    join: dropped('the cloud provider does not know other hosts', isNot('none')),
    rootless: noLoopback(),
    docker: noLoopbackInDocker(),
  },
  kubeletConfig: {
    ...configuration,
    file: notFromFile(namesHost),
    deployment: noHostFiles,
    kind: kept,
    join: kept,
    docker: noNamedFiles,
  },
  userServices: {
    ...configuration,
    ...inEveryFork,
    join: dropped('it applies to servers only'),
    docker: notInDocker(noSharedFiles),
  },
  without: {
    ...configuration,
    ...inFile,
    realFork: kept,
    deployment: [
      ...dropped('apply only the components that you want', onlyObservers),
      ...rejected('a deployment takes no {flag}; apply only the components that you want'),
    ],
    kind: kept,
    join: kept,
  },
  runtimeConfig: { ...apiServerFlag, ...inFile, ...inEveryFork, kind: own },
  enableAdmissionPlugins: { ...apiServerFlag, ...inFile, ...inEveryFork, kind: kept },
  disableAdmissionPlugins: { ...apiServerFlag, ...inFile, ...inEveryFork, kind: kept },
  admissionControlConfigFile: { ...apiServerFlag, docker: noNamedFiles, file: notFromFile(namesHost) },
  authenticationConfig: { ...apiServerFlag, file: originalKeys },
  authorizationConfig: {
    ...apiServerFlag,
    file: notFromFile(namesHost),
    deployment: noHostFiles,
    docker: noNamedFiles,
  },
  authorizationPolicyFile: { ...apiServerFlag, file: notFromFile(isPath) },
  encryptionProviderConfig: {
    ...apiServerFlag,
    file: dropped('a snapshot file has no keys; give {flag} to orrery up --from'),
    restore: kept,
  },
  tokenAuthFile: { ...apiServerFlag, file: originalKeys },
  tracingConfigFile: { ...destination, envtest: kept, join: kept },
  auditPolicy: { ...apiServerFlag, file: notFromFile(isPath), kind: kept },
  otlpEndpoint: { ...destination, join: kept, rootless: noLoopback('grpc'), docker: noLoopbackInDocker('grpc') },
  schedulerConfig: {
    ...configuration,
    file: notFromFile(namesHost),
    deployment: noHostFiles,
    kind: kept,
    docker: noNamedFiles,
  },
  schedulerPlugins: { ...configuration, docker: notInDocker(noSharedFiles), deployment: notDeployed },
};

export function cellOf(field: SpecField, mode: Mode): Cell {
  return modeTable[field][mode] ?? kept;
}

/** The fields by which upstream's and our configuration files name other files. */
function hasFileField(value: unknown): boolean {
  if (Array.isArray(value)) return value.some(hasFileField);
  return (
    isMap(value) &&
    Object.entries(value).some(
      ([name, part]) => (/(File|^staticPodPath|^imageCredentialProvider\w+)$/.test(name) && part) || hasFileField(part),
    )
  );
}

/** Wider than `hasFileField`: whatever may make a component read, write, run, call or listen on something of the host. */
function hasHostField(value: unknown): boolean {
  if (typeof value === 'string') return /^\/|:\/\/|\.\.\//.test(value);
  if (Array.isArray(value)) return value.some(hasHostField);
  const hostKey =
    /(file|path|dir|url|urlPrefix|endpoint|port|address|kubeconfig|resolvConf|ProviderConfig|cgroups?|cgroupRoot)$/i;
  const isSet = (part: unknown) => Boolean(part) && typeof part !== 'boolean';
  return (
    isMap(value) &&
    Object.entries(value).some(([name, part]) => (hostKey.test(name) && isSet(part)) || hasHostField(part))
  );
}
