import {
  deepEqual,
  type KubernetesRelease,
  keptFields,
  type NodeCondition,
  type NodeStatus,
} from '@orrery/api/objects';
import type * as cri from '@orrery/proto/cri';
import { nodeAddresses } from '../pod-lifecycle/pod-addresses.ts';
import type { MachineFacts } from './machine.ts';
import type { NodeState } from './node-state.ts';

export interface NodeStatusInput {
  readonly release: KubernetesRelease;
  readonly nodeName: string;
  readonly nodeIp: string;
  readonly nodeIpv6?: string | undefined;
  readonly state: NodeState;
  readonly facts: MachineFacts;
  /** Reported instead of what `facts` say. */
  readonly nodeInfo?: NodeStatus['nodeInfo'];
  readonly capacity: Readonly<Record<string, string>>;
  readonly allocatable: Readonly<Record<string, string>>;
  readonly runtimeVersion: string;
  /** Undefined: the runtime cannot be reached. */
  readonly runtime: cri.StatusResponse | undefined;
  readonly images: readonly cri.Image[];
  /** Of the kubelet's API; undefined where nothing listens. */
  readonly kubeletPort: number | undefined;
  readonly before: readonly NodeCondition[];
  /** Of an imported node: reported instead of the kubelet's own of the same type. */
  readonly imported?: readonly NodeCondition[];
  /** Formatted. */
  readonly now: string;
}

const imagesMax = 50;
/** The scheduler and the API server let pods use these only on nodes that declare them. */
const declaredFeatures = [
  'InPlacePodLevelResourcesVerticalScaling',
  'InPlacePodVerticalScalingInitContainers',
  'RestartAllContainersOnContainerExits',
] as const;

/** Reason and message of each pressure while the node has it, and while it has not. */
const pressureWords = [
  {
    type: 'MemoryPressure',
    True: ['HasInsufficientMemory', 'insufficient memory available'],
    False: ['HasSufficientMemory', 'sufficient memory available'],
  },
  {
    type: 'DiskPressure',
    True: ['HasDiskPressure', 'disk pressure'],
    False: ['HasNoDiskPressure', 'no disk pressure'],
  },
  {
    type: 'PIDPressure',
    True: ['HasInsufficientPID', 'insufficient PID available'],
    False: ['HasSufficientPID', 'sufficient PID available'],
  },
] as const;

/** All that the node reports of itself. */
export function nodeStatus(input: NodeStatusInput): NodeStatus {
  const { facts, runtime, state, nodeName, capacity, allocatable, kubeletPort, release } = input;
  return keptFields(release, 'api.core.v1.NodeStatus', {
    addresses: [
      ...nodeAddresses(input).map((address) => ({ type: 'InternalIP', address })),
      { type: 'Hostname', address: nodeName },
    ],
    allocatable: { ...allocatable, ...state.devices.allocatable },
    capacity: { ...capacity, ...state.devices.capacity },
    conditions: nodeConditions(input),
    ...(kubeletPort === undefined ? {} : { daemonEndpoints: { kubeletEndpoint: { Port: kubeletPort } } }),
    images: nodeImages(input.images),
    declaredFeatures: declaredFeatures.filter((feature) => release.has(feature)),
    ...(runtime?.runtimeHandlers.length && {
      runtimeHandlers: runtime.runtimeHandlers.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    }),
    ...(runtime?.features && { features: { supplementalGroupsPolicy: runtime.features.supplementalGroupsPolicy } }),
    nodeInfo: input.nodeInfo ?? {
      machineID: facts.machineId,
      systemUUID: facts.systemUuid,
      bootID: facts.bootId,
      kernelVersion: facts.kernelVersion,
      osImage: facts.osImage,
      containerRuntimeVersion: input.runtimeVersion,
      kubeletVersion: `v${release.version}.0-orrery`,
      kubeProxyVersion: '',
      operatingSystem: facts.operatingSystem,
      architecture: facts.architecture,
      runningInUserNamespace: facts.isInUserNamespace === true,
    },
  });
}

/** Extended resources that others have added to the capacity can be allocated too, and no more once they are gone from it: `null` takes them away. */
export function allocatableOf(
  own: Readonly<Record<string, string>>,
  known: NodeStatus | undefined,
): Record<string, string> {
  const { capacity = {}, allocatable = {} } = known ?? {};
  const added = Object.entries(capacity).filter(([name]) => !(name in own));
  const gone = Object.keys(allocatable).filter((name) => !(name in own) && !(name in capacity));
  return { ...own, ...Object.fromEntries([...added, ...gone.map((name) => [name, null])]) };
}

/** The machine's resources, those that the configuration names replaced. */
export function nodeCapacity(
  facts: MachineFacts,
  own: Readonly<Record<string, string>> = {},
  maxPods = 110,
): Record<string, string> {
  return {
    cpu: String(facts.cpus),
    'ephemeral-storage': `${Math.floor(facts.ephemeralStorageBytes / 1024)}Ki`,
    'hugepages-1Gi': '0',
    'hugepages-2Mi': '0',
    memory: `${Math.floor(facts.memoryBytes / 1024)}Ki`,
    pods: String(maxPods),
    ...facts.hugePages,
    ...own,
  };
}

/** Why the runtime is not ready, as the Ready condition tells; undefined when it is. */
export function runtimeProblem(runtime: cri.RuntimeStatus | undefined): string | undefined {
  if (!runtime) return 'container runtime is down';
  const subjects = { RuntimeReady: 'container runtime', NetworkReady: 'container runtime network' };
  const problems = Object.entries(subjects).flatMap(([type, subject]) => {
    const { status, reason = '', message = '' } = runtime.conditions.find((one) => one.type === type) ?? {};
    return status ? [] : `${subject} not ready: ${type}=false reason:${reason} message:${message}`;
  });
  return problems.length === 0 ? undefined : problems.length === 1 ? problems[0] : `[${problems.join(', ')}]`;
}

function nodeConditions({ runtime, state, before, imported, now }: NodeStatusInput): NodeCondition[] {
  const problem = state.isShuttingDown ? 'node is shutting down' : runtimeProblem(runtime?.status);
  const conditions: (readonly [string, string, string, string])[] = [
    ...pressureWords.map((words) => {
      const status = state.pressures.includes(words.type) ? 'True' : 'False';
      return [words.type, status, `Kubelet${words[status][0]}`, `kubelet has ${words[status][1]}`] as const;
    }),
    problem === undefined
      ? ['Ready', 'True', 'KubeletReady', 'kubelet is posting ready status']
      : ['Ready', 'False', 'KubeletNotReady', problem],
  ];
  return conditions.map(([type, ...own]) => {
    const kept = imported?.find((candidate) => candidate.type === type);
    const [status, reason = '', message = ''] = kept ? ([kept.status, kept.reason, kept.message] as const) : own;
    const known = before.find((candidate) => candidate.type === type);
    const lastTransitionTime = known?.status === status && known.lastTransitionTime ? known.lastTransitionTime : now;
    return { type, status, lastHeartbeatTime: now, lastTransitionTime, reason, message };
  });
}

/** The largest first, as upstream lists them. */
function nodeImages(images: readonly cri.Image[]): NonNullable<NodeStatus['images']> {
  return images
    .map(({ repoDigests, repoTags, size }) => ({
      names: [...repoDigests, ...repoTags].slice(0, 5),
      sizeBytes: Number(size),
    }))
    .filter(({ names }) => names.length > 0)
    .sort((a, b) => b.sizeBytes - a.sizeBytes)
    .slice(0, imagesMax);
}

/** The status as a strategic merge patch. Addresses merge by their type, which two of them may share: a changed list replaces the old one, but for what a cloud has added. */
export function nodeStatusPatch({ addresses = [], ...status }: NodeStatus, known: NodeStatus | undefined): object {
  const { own = [], others = [] } = Object.groupBy(known?.addresses ?? [], ({ type }) =>
    addresses.some((one) => one.type === type) ? 'own' : 'others',
  );
  return deepEqual(own, addresses)
    ? status
    : { ...status, addresses: [...addresses, ...others, { $patch: 'replace' }] };
}
