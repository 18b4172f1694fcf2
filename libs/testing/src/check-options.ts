import { featureGateWarnings } from '@orrery/api/basics';
import type { GroupVersionResource, ObjectKey } from '@orrery/api/objects';
import { kindFactsOf } from '@orrery/client';
import { checkOptionNames, checkResourceType } from '@orrery/controller';
import { type Milliseconds, parseDuration, parseStartTime } from '@orrery/runtime';
import { tracingTo } from '@orrery/service';
import { ClusterSnapshot } from './cluster-snapshot.ts';
import type { TestClusterOptions } from './test-cluster-options.ts';

const known = Object.keys({
  seed: true,
  time: true,
  bus: true,
  nodes: true,
  storageReplicas: true,
  storage: true,
  apiServers: true,
  services: true,
  moreServices: true,
  addOns: true,
  volumeProvisioner: true,
  simulatedBackends: true,
  recorder: true,
  logCollector: true,
  recordingDirectory: true,
  otlpEndpoint: true,
  controllers: true,
  patience: true,
  settings: true,
  https: true,
  disks: true,
  from: true,
  startTime: true,
  version: true,
  featureGates: true,
} satisfies Record<keyof TestClusterOptions, true>);

/** The compiler sees a misspelt option; plain JavaScript would get another cluster than it asked for. */
export function checkOptions(options: TestClusterOptions): void {
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown !== undefined) throw new TypeError(`startCluster has no option "${unknown}"; it has ${known.join(', ')}`);
  if (options.patience !== undefined) durationOf('patience', options.patience);
  if (typeof (options.recordingDirectory ?? '') !== 'string') throw new TypeError('recordingDirectory must be a path');
  if (options.otlpEndpoint !== undefined) tracingTo(options.otlpEndpoint);
  if (options.startTime !== undefined && parseStartTime(options.startTime) === undefined)
    throw new TypeError(`startTime is a time such as "2030-01-01T00:00:00Z", not ${JSON.stringify(options.startTime)}`);
  const [beside] = (['nodes', 'disks', 'startTime'] as const).filter((name) => options[name] !== undefined);
  if (options.from !== undefined) checkSnapshot('from', options.from);
  if (options.from && beside) throw new TypeError(`a cluster from a snapshot takes no ${beside}: the snapshot decides`);
  checkRelease(options);
  const { nodes = 1, simulatedBackends = 'healthy' } = options;
  if (simulatedBackends !== 'healthy' && simulatedBackends !== 'unreachable')
    throw new TypeError(`simulatedBackends is "healthy" or "unreachable", not ${JSON.stringify(simulatedBackends)}`);
  if (!Number.isInteger(nodes) || nodes < 0)
    throw new TypeError(`nodes is how many simulated nodes there are, 0 or more, not ${JSON.stringify(nodes)}`);
}

function checkRelease({ from, version = from?.options.version, featureGates = {} }: TestClusterOptions): void {
  if (typeof (version ?? '') !== 'string') throw new TypeError(`version is a string such as "1.35", not ${version}`);
  if (Object(featureGates) !== featureGates || Object.values(featureGates).some((isOn) => typeof isOn !== 'boolean'))
    throw new TypeError(`featureGates is like { ImageVolume: true }, not ${JSON.stringify(featureGates)}`);
  for (const warning of featureGateWarnings({ kubernetesVersion: version, featureGates }))
    process.emitWarning(warning, 'FeatureGateWarning');
}

/** The value of an option that is a duration such as `30s`, or milliseconds. */
export function durationOf(option: string, value: string | Milliseconds): Milliseconds {
  const duration = typeof value === 'string' ? parseDuration(value) : value;
  if (typeof duration === 'number' && duration >= 0) return duration;
  throw new TypeError(`${option} is a duration such as "30s", not ${JSON.stringify(value)}`);
}

/** In plain JavaScript a wrong argument would otherwise look like a wait that times out. */
export function checkWait(method: string, type: unknown, condition: unknown, options: object): void {
  checkResourceType(`cluster.${method}`, type);
  if (typeof condition !== 'function') throw new TypeError(`the condition of cluster.${method} must be a function`);
  checkOptionNames(`cluster.${method}`, Object(options), ['timeout']);
}

/** Plain JavaScript may leave out the namespace: that is `default`, as for kubectl, unless the kind is known to have none. */
export function checkedKey(method: string, key: Partial<ObjectKey>, type: GroupVersionResource): ObjectKey {
  if (typeof key?.name !== 'string')
    throw new TypeError(`cluster.${method} takes a key, { namespace, name } or keyOf(object)`);
  return { namespace: key.namespace ?? (kindFactsOf(type)?.namespaced ? 'default' : ''), name: key.name };
}

export function checkSnapshot(what: string, snapshot: unknown): void {
  if (!(snapshot instanceof ClusterSnapshot)) throw new TypeError(`${what} takes the result of cluster.snapshot()`);
}
