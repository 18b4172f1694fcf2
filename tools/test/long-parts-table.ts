/** What the parts of the long tier run. Their sizes are estimates: the summary of a run names a part that is too large. */
import { provideSeed } from './seed.ts';

export type Variables = Readonly<Record<string, string>>;

export interface Subject {
  /** The paths of its test files. */
  readonly files: RegExp;
  /** The sources whose change affects it, beside the other files that `files` matches. */
  readonly sources: readonly RegExp[];
  /** The environment variables of each of its parts, which are then numbered. Default: one part. */
  readonly parts?: readonly Variables[];
}

const seed = Number(provideSeed());

const api = /^(apps\/apiserver|libs\/(api|cel|certificates|custom-resource))\//;
const bus = /^(libs\/(bus|nats-server|proto|runtime|service)|proto\/orrery)\//;
const chaos = /^libs\/(chaos|diagnosis)\/|\/commands\/chaos\//;
const clients = /^clients\/|\/envtest\//;
const controllers = /^(apps\/(controller-manager|scheduler|volume-provisioner)|libs\/(client|controller))\//;
const creation = /^apps\/orrery\/src\/(commands\/(backup|up)|data-directory|options)\//;
const deployment = /^(k8s-manifests|(libs|tools|test)\/deploy)\/|\/commands\/deployment\//;
const docker = /^(apps\/orrery\/(docker|src\/(commands\/container|drivers))|test\/docker)\//;
const explore = /\/explore\//;
const goOperators = /^examples\/controller-runtime\/|go-clock|go-operator/;
const instruments = /^(apps\/recorder|libs\/(control|history))\/|\/(commands\/(control|upgrade)|instruments)\//;
const launcher = /^(libs\/cluster|apps\/orrery\/src\/launcher)\//;
const network =
  /^(apps\/(cloud-controller-manager|dns|ingress-controller|kube-proxy|pod-network)|libs\/packet-filter)\//;
const node = /^(apps\/(container-runtime|kubelet|orrery\/src\/(host|nodes))|libs\/(cri|grpc))\//;
const packaging = /^tools\/(bundle|pack|setup)\/|^package(-lock)?\.json$/;
const qemu = /^test\/node\/qemu\//;
const sdk = /^libs\/(client|controller|operator|testing)\/|\/new-controller\//;
const storage = /^(apps\/storage|libs\/(bolt|kv|raft|registry-log)|proto\/etcd)\//;

const events = [bus, launcher, /\/events\//];
const hosts = [bus, launcher, storage, /^test\/hosts\/|\/commands\/join\//];
const simulator = /^libs\/(runtime|sim)\//;
const testOrder = /^(test\/support\/|tools\/test\/test-order)/;

/** A test file belongs to the first subject that matches it, and runs there with every variation. */
export const subjects: Readonly<Record<string, Subject>> = {
  'simulator-storage-bugs': { files: /^libs\/sim\/src\/mutations\//, sources: [simulator, storage] },
  simulator: { files: /^libs\/sim\//, sources: [simulator, storage, controllers] },
  libs: { files: /^libs\//, sources: [] },
  'planted-bugs': { files: /\/new-controller\/planted-bugs\./, sources: [chaos, sdk] },
  apps: { files: /^apps\//, sources: [/^libs\/packet-filter\//] },

  'api-clients': { files: /^test\/api\/(bad-input|contract|kubectl|versions)\//, sources: [api] },
  api: { files: /^test\/api\//, sources: [api] },
  security: { files: /^test\/security\//, sources: [api, launcher] },
  controllers: { files: /^test\/controllers\//, sources: [controllers] },
  cluster: { files: /^test\/cluster\//, sources: [api, bus, controllers, instruments, launcher] },
  history: { files: /^test\/(diagnosis|history)\//, sources: [instruments, /^libs\/diagnosis\//] },
  dashboard: { files: /^test\/dashboard\//, sources: [/^apps\/dashboard\//] },
  monitoring: {
    files: /^test\/(logs|monitoring)\//,
    sources: [/^(apps\/(log-collector|metrics-server)|libs\/(log-search|monitoring))\//],
  },
  modes: { files: /^test\/(bus|modes|own-nats)\//, sources: [bus, launcher] },
  releases: { files: /^test\/releases\//, sources: [bus, creation, docker, storage] },
  sdk: { files: /^test\/sdk\//, sources: [sdk] },
  seeded: { files: /^test\/seeded\//, sources: [clients, node, /^examples\/seeded-shop\//] },
  'go-operators': { files: /^test\/(go-clock|local-pods)\//, sources: [api, clients, goOperators, node] },

  'cli-languages': {
    files: /^test\/cli\/(control-helpers|envtest|go-|other-languages)/,
    sources: [api, clients, goOperators, /^examples\/fabric8\//],
  },
  'cli-events': { files: /^test\/cli\/(durable-events|event-consumers|own-service)/, sources: events },
  'cli-machine': { files: /^test\/cli\/.*\.machine\./, sources: [/^apps\/orrery\//] },
  cli: { files: /^test\/cli\//, sources: [launcher, /^(apps\/orrery|libs\/manifests)\//] },

  'explore-known-bugs': { files: /^test\/explore\/(correct-twins|known-bugs)\./, sources: [explore] },
  'explore-go': { files: /^test\/explore\/(baselines|deployed-go|findings|time)\./, sources: [explore] },
  explore: { files: /^test\/explore\//, sources: [explore] },

  'deploy-on-docker': { files: /^test\/deploy\/on-docker/, sources: [deployment] },
  'deploy-upgrade': { files: /^test\/deploy\/upgrade\//, sources: [bus, deployment, launcher] },
  'deploy-campaign': { files: /^test\/deploy\/campaign\//, sources: [deployment] },
  deploy: { files: /^test\/deploy\//, sources: [deployment] },

  'docker-cgroup-v2': { files: /^test\/docker\/cgroup-v2\./, sources: [docker, qemu] },
  'docker-images': { files: /^test\/docker\/(dockerfile|driver-image|engines\/first-build)\./, sources: [docker] },
  'docker-engines': { files: /^test\/docker\/engines\//, sources: [docker] },
  docker: { files: /^test\/docker\//, sources: [docker, node] },

  'qemu-arm64': { files: /^test\/node\/qemu\/arm64\./, sources: [node, packaging, qemu] },
  'qemu-kernel': { files: /^test\/node\/qemu\/debian-kernel\./, sources: [network, node, qemu] },
  'qemu-host-unit': { files: /^test\/node\/qemu\/host-unit\./, sources: [qemu, /\/commands\/join\//] },
  qemu: { files: qemu, sources: [node] },
  'node-hosts': { files: /^test\/node\/hosts\//, sources: [node, /\/commands\/doctor\//] },
  'node-rootless-snapshots': { files: /^test\/node\/rootless\/.*(saved-state|snapshot)/, sources: [instruments, node] },
  'node-rootless': { files: /^test\/node\/rootless\//, sources: [network, node] },
  'node-machine': { files: /^test\/node\/.*\.machine\./, sources: [node] },
  node: { files: /^test\/node\//, sources: [node] },
  network: { files: /^test\/network\//, sources: [network] },

  'etcd-histories': {
    files: /^test\/storage\/robustness\/campaign\./,
    sources: [storage, /\/robustness\//],
    parts: runs(4, 25),
  },
  'etcd-robustness': { files: /^test\/storage\/robustness\//, sources: [storage] },
  storage: { files: /^test\/storage\//, sources: [storage] },

  chaos: { files: /^test\/resilience\/chaos\//, sources: [chaos] },
  'creation-in-docker': { files: /^test\/resilience\/creation\/docker\./, sources: [creation, docker, /\/creation\//] },
  creation: { files: /^test\/resilience\/creation\//, sources: [creation, launcher] },
  'damaged-disks': {
    files: /^test\/resilience\/damaged-disks\/every-file\./,
    sources: [storage, /\/damaged-disks\//],
    parts: runs(4, 6),
  },
  'damaged-events': { files: /^test\/resilience\/events\/damaged-files\.long\./, sources: events, parts: runs(2, 12) },
  'stored-events': { files: /^test\/resilience\/events\/stored-events\.long\./, sources: events, parts: runs(5, 6) },
  events: { files: /^test\/resilience\/events\//, sources: events },
  'real-faults': {
    files: /^test\/resilience\/high-availability\/real-faults\./,
    sources: [bus, launcher, storage, /\/high-availability\//],
    parts: runs(4, 50),
  },
  'high-availability': { files: /^test\/resilience\/high-availability\//, sources: [bus, launcher, storage] },
  model: {
    files: /^test\/resilience\/instruments\/model\.long\.test/,
    sources: [instruments],
    parts: sequences(3, 150),
  },
  'model-machine': {
    files: /^test\/resilience\/instruments\/model\.long\.machine/,
    sources: [creation, instruments],
    parts: sequences(2, 25),
  },
  instruments: { files: /^test\/resilience\/instruments\//, sources: [instruments] },
  'storage-faults': { files: /^test\/resilience\/(damaged-disks|storage)\//, sources: [storage] },
  resilience: { files: /^test\/resilience\//, sources: [bus, launcher, storage] },

  'hosts-campaign': {
    files: /^test\/hosts\/campaign\./,
    sources: hosts,
    parts: ['1', '2', '3', '4', '5'].map((host) => ({ ORRERY_HOSTS: host })),
  },
  'hosts-matrix': {
    files: /^test\/hosts\/matrix\./,
    sources: [...hosts, chaos],
    parts: [
      'none,kill,crash-loop,freeze',
      'cpu,memory,clock-skew,disk-slow,disk-full,disk-no-sync,disk-corrupt',
      'partition,delay,lose,repeat,reorder',
      'api-error,api-conflict,api-throttle,api-late,lost-response,stale-cache,watch-break,watch-expire',
    ].map((faults) => ({ ORRERY_MATRIX_FAULTS: faults })),
  },
  'hosts-operator': {
    files: /^test\/hosts\/operator\./,
    sources: [...hosts, creation],
    parts: Array.from({ length: 10 }, (_, at) => ({ ORRERY_OPERATOR_SEEDS: `${2 * at + 1},${2 * at + 2}` })),
  },
  'hosts-soak': { files: /^test\/hosts\/soak\./, sources: [...hosts, node], parts: [{ ORRERY_MINUTES: '24' }] },
  'hosts-false-alarms': {
    files: /^test\/hosts\/false-alarms\./,
    sources: [...hosts, chaos],
    parts: [{ ORRERY_MINUTES: '24' }],
  },
  'hosts-servers': { files: /^test\/hosts\/(released-servers|servers)\./, sources: hosts },
  'hosts-changes': {
    files: /^test\/hosts\/(changed-spec|operator-restore|two-clusters)\./,
    sources: [...hosts, creation],
  },
  'hosts-damage': { files: /^test\/hosts\/(damaged-|reset-quorum)/, sources: hosts },
  'hosts-outages': { files: /^test\/hosts\/(frozen-services|power-cut)/, sources: hosts },
  'hosts-network': {
    files: /^test\/hosts\/(doctor|firewalls)\./,
    sources: [network, /^test\/hosts\/|\/commands\/doctor\//],
  },
  hosts: { files: /^test\/hosts\//, sources: hosts },

  'manual-hosts': { files: /^tools\/manual\/hosts-path\./, sources: [...hosts, /^docs\/paths\/(hosts|recovery)/] },
  manual: {
    files: /^tools\/manual\//,
    sources: [deployment, goOperators, /^(README\.md|docs\/(getting-started|paths)\/)/],
  },
  package: { files: /^tools\/pack\//, sources: [packaging] },
  tools: { files: /^tools\//, sources: [/^libs\/api\/facts\//] },
};

const reversed = [{ ORRERY_TEST_ORDER: 'reverse' }];

/** Files that run again in another way, with the variations of CI. */
export const repeats: Readonly<Record<string, Subject>> = {
  'reversed-packages': { files: inCi('apps|libs|tools'), sources: [testOrder], parts: reversed },
  'reversed-commands': { files: inCi('test/(cli|deploy|docker|explore)'), sources: [testOrder], parts: reversed },
  'reversed-nodes': { files: inCi('test/(hosts|network|node|seeded)'), sources: [testOrder], parts: reversed },
  'reversed-faults': { files: inCi('test/(releases|resilience|storage)'), sources: [testOrder], parts: reversed },
  'reversed-others': {
    files: inCi('test/(?!(cli|deploy|docker|explore|hosts|network|node|seeded|releases|resilience|storage)/)[^/]+'),
    sources: [testOrder],
    parts: reversed,
  },
  'another-seed': {
    files: inCi('apps|libs|test/(api|cluster|history|resilience|sdk|storage)'),
    sources: [/^tools\/test\/seed/],
    parts: [{ ORRERY_TEST_SEED: String(seed + 1000) }],
  },
  'on-etcd': {
    files: /^test\/(api|security\/access)\/(?!.*\.machine\.)/,
    sources: [api, storage],
    parts: [{ ORRERY_TEST_STORAGE: 'etcd' }],
  },
  'over-protobuf': {
    files: /^test\/(api|controllers)\/(?!.*\.machine\.)/,
    sources: [api, /^libs\/client\//],
    parts: [{ ORRERY_TEST_OBJECTS: 'protobuf' }],
  },
  'simulator-storage-seeds': {
    files: /\/storage\.simulation\./,
    sources: [simulator, storage],
    parts: simulated(1, 200),
  },
  'simulator-cluster-seeds': {
    files: /\/cluster\.simulation\./,
    sources: [simulator, controllers, /^apps\/kubelet\//],
    parts: simulated(2, 100),
  },
  'storage-campaigns': {
    files: /^test\/resilience\/storage\/(killed-members|mixed-faults|partitions)\./,
    sources: [storage, /^test\/resilience\/storage\//],
    parts: [{ ORRERY_RUNS: '20' }],
  },
};

/** The test files below these directories, without the `*.long.*` ones. */
function inCi(directories: string): RegExp {
  return new RegExp(`^(${directories})/(?!.*\\.long\\.).*\\.test\\.ts$`);
}

function runs(count: number, size: number): Variables[] {
  return firstSeeds(count, size).map((first) => ({ ORRERY_SEED: `${first}`, ORRERY_RUNS: `${size}` }));
}

function sequences(count: number, size: number): Variables[] {
  return firstSeeds(count, size).map((first) => ({ ORRERY_MODEL_SEEDS: `${first}-${first + size - 1}` }));
}

function simulated(count: number, size: number): Variables[] {
  return firstSeeds(count, size).map((first) => ({ SIM_FROM: `${first}`, SIM_SEEDS: `${size}` }));
}

/** Of `count` parts with `size` seeds each, from the run's seed on. */
function firstSeeds(count: number, size: number): number[] {
  return Array.from({ length: count }, (_, at) => seed + at * size);
}
