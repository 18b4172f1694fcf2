import { featureGateWarnings } from '@orrery/api/basics';
import type { GroupVersionResource, ObjectKey } from '@orrery/api/objects';
import { kindFactsOf } from '@orrery/client';
import { builtInServices } from '@orrery/cluster';
import { checkResourceType } from '@orrery/controller';
import {
  checkOptions,
  inMilliseconds,
  type Milliseconds,
  type OptionRule,
  type OptionRules,
  parseStartTime,
  reportProblems,
  rule,
} from '@orrery/runtime';
import { tracingTo } from '@orrery/service';
import { ClusterSnapshot } from './cluster-snapshot.ts';
import type { TestClusterOptions } from './test-cluster-options.ts';

/** Throws `TypeError`. */
export function checkClusterOptions(options: TestClusterOptions): void {
  checkOptions('startCluster', options, clusterRules());
  if (options.otlpEndpoint !== undefined) tracingTo(options.otlpEndpoint);
  const { from, version = from?.options.version, featureGates = {} } = options;
  const beside = (['nodes', 'disks', 'startTime'] as const).find((name) => options[name] !== undefined);
  if (from && beside) throw new TypeError(`a cluster from a snapshot takes no ${beside}: the snapshot decides`);
  for (const warning of featureGateWarnings({ kubernetesVersion: version, featureGates }))
    process.emitWarning(warning, 'FeatureGateWarning');
}

function clusterRules(): OptionRules<TestClusterOptions> {
  const port = rule.object({ apiPort: rule.integer(0, 65_535) }, { required: ['apiPort'] });
  return {
    config: rule.that(
      'a path or an object',
      (config) => typeof config === 'string' || config?.constructor?.name === 'Object',
    ),
    seed: rule.that('a number', Number.isFinite),
    time: rule.oneOf(['virtual', 'real']),
    skipIdle: rule.boolean,
    bus: rule.oneOf(['memory', 'nats']),
    nodes: rule.that('an integer, 0 or more', (nodes) => Number.isInteger(nodes) && Number(nodes) >= 0),
    storageReplicas: rule.oneOf([1, 3, 5]),
    storage: rule.oneOf(['orrery', 'etcd']),
    apiServers: rule.integer(1),
    services: rule.any,
    moreServices: rule.array(rule.any),
    addOns: rule.boolean,
    volumeProvisioner: rule.boolean,
    simulatedBackends: rule.oneOf(['auto', 'healthy', 'unreachable']),
    run: rule.record("like { 'controller:latest': 'bin/manager' }", aCommand),
    runEnv: rule.record("like { GOCOVERDIR: 'coverage' }", rule.string),
    runStrict: rule.boolean,
    runMode: rule.oneOf(['auto', 'namespaces', 'plain']),
    recorder: rule.boolean,
    logCollector: rule.boolean,
    recordingDirectory: stringOrNull('a path'),
    otlpEndpoint: rule.any,
    controllers: rule.array(rule.string),
    patience: rule.duration(),
    settings: rule.any,
    https: (value, path) => (typeof value === 'object' ? port : rule.boolean)(value, path),
    disks: rule.any,
    from: aSnapshot,
    startTime: rule.that(
      'a time such as "2030-01-01T00:00:00Z"',
      (time) => parseStartTime(time as string) !== undefined,
    ),
    version: stringOrNull('a string such as "1.35"'),
    featureGates: rule.record('like { ImageVolume: true }', rule.boolean),
  };
}

const aCommand = rule.that('a string or an array of strings', (value) =>
  [value].flat().every((word) => typeof word === 'string'),
);
const aSnapshot = rule.that('the result of cluster.snapshot()', (value) => value instanceof ClusterSnapshot);

function stringOrNull(expected: string): OptionRule {
  return rule.that(expected, (value) => typeof (value ?? '') === 'string');
}

function anyValues(names: readonly string[]): OptionRules {
  return Object.fromEntries(names.map((name) => [name, rule.any]));
}

/** Checks `services` and `settings`, whose names are known only when the option `config` has been read. */
export function checkServiceNames(
  { services, settings }: TestClusterOptions,
  { moreServices = [] }: TestClusterOptions,
): void {
  const own = moreServices.map((service) => service?.name);
  const builtIn = builtInServices.map(({ name, settingNames }) => [
    name,
    rule.object(anyValues(Object.keys(settingNames)), { noun: 'setting' }),
  ]);
  const rules = {
    services: rule.array(rule.oneOf([...builtInServices.map(({ name }) => name), ...own])),
    settings: rule.object({ ...Object.fromEntries(builtIn), ...anyValues(own) }, { noun: 'service' }),
  };
  checkOptions('startCluster', { services, settings }, rules);
}

/**
 * The error for settings of a service that the cluster does not run. The recorder starts on first use, and `ORRERY_TEST_STORAGE` may put etcd in the place
 * of storage.
 */
export function unusedSettingsError(
  { settings = {}, storage }: TestClusterOptions,
  planned: readonly string[],
): TypeError | undefined {
  const used = [...planned, 'recorder', ...(storage === 'etcd' ? [] : ['storage'])];
  const [name] = Object.entries(settings).find(([service, given]) => given && !used.includes(service)) ?? [];
  return name === undefined
    ? undefined
    : new TypeError(`startCluster: settings.${name} has no effect, because this cluster runs no ${name}`);
}

/** The value of an option that is a duration such as `30s`, or milliseconds. */
export function durationOf(option: string, value: string | Milliseconds): Milliseconds {
  reportProblems(rule.duration()(value, option));
  return inMilliseconds(value);
}

/** In plain JavaScript a wrong argument would otherwise look like a wait that times out. */
export function checkWait(method: string, type: unknown, condition: unknown, options: object): void {
  checkResourceType(`cluster.${method}`, type);
  if (typeof condition !== 'function') throw new TypeError(`the condition of cluster.${method} must be a function`);
  checkOptions(`cluster.${method}`, options, { timeout: rule.any });
}

/** Plain JavaScript may leave out the namespace: that is `default`, as for kubectl, unless the kind is known to have none. */
export function checkedKey(method: string, key: Partial<ObjectKey>, type: GroupVersionResource): ObjectKey {
  if (typeof key?.name !== 'string')
    throw new TypeError(`cluster.${method} takes a key, { namespace, name } or keyOf(object)`);
  return { namespace: key.namespace ?? (kindFactsOf(type)?.namespaced ? 'default' : ''), name: key.name };
}

export function checkSnapshot(what: string, snapshot: unknown): void {
  reportProblems(aSnapshot(snapshot, `${what}: the argument`));
}
