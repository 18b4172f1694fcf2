import { featureGateWarnings } from '@orrery/api/basics';
import type { GroupVersionResource, ObjectKey } from '@orrery/api/objects';
import { kindFactsOf } from '@orrery/client';
import { builtInNamed, builtInServices } from '@orrery/cluster';
import { checkOptionNames, checkResourceType } from '@orrery/controller';
import {
  checkOptions,
  inMilliseconds,
  type Milliseconds,
  type OptionRule,
  type OptionRules,
  parseStartTime,
  reportProblems,
  rule,
  warnOfOptions,
} from '@orrery/runtime';
import { tracingTo } from '@orrery/service';
import { ClusterSnapshot } from './cluster-snapshot.ts';
import type { TestClusterOptions } from './test-cluster-options.ts';

const { warn } = rule;

/** Throws `TypeError`, or warns where a release has accepted the value. */
export function checkClusterOptions(options: TestClusterOptions): void {
  checkOptions('startCluster', options, clusterRules(options));
  if (options.otlpEndpoint !== undefined) tracingTo(options.otlpEndpoint);
  const { from, version = from?.options.version, featureGates = {} } = options;
  const beside = (['nodes', 'disks', 'startTime'] as const).find((name) => options[name] !== undefined);
  if (from && beside) throw new TypeError(`a cluster from a snapshot takes no ${beside}: the snapshot decides`);
  for (const warning of featureGateWarnings({ kubernetesVersion: version, featureGates }))
    process.emitWarning(warning, 'FeatureGateWarning');
}

function clusterRules({
  from,
  moreServices = from?.options?.moreServices,
}: TestClusterOptions): OptionRules<TestClusterOptions> {
  const own = Array.from(moreServices ?? [], (service) => service?.name);
  const settings = builtInServices.map(({ name, settingNames }) => [
    name,
    rule.object(anyValues(Object.keys(settingNames)), { noun: 'setting' }),
  ]);
  const port = rule.object({ apiPort: rule.integer(0, 65_535) }, { required: ['apiPort'] });
  return {
    config: rule.that(
      'a path or an object',
      (config) => typeof config === 'string' || config?.constructor?.name === 'Object',
    ),
    seed: warn(rule.that('a number', Number.isFinite)),
    time: warn(rule.oneOf(['virtual', 'real'])),
    skipIdle: rule.boolean,
    bus: warn(rule.oneOf(['memory', 'nats'])),
    nodes: rule.that('an integer, 0 or more', (nodes) => Number.isInteger(nodes) && Number(nodes) >= 0),
    storageReplicas: warn(rule.oneOf([1, 3, 5])),
    storage: warn(rule.oneOf(['orrery', 'etcd'])),
    apiServers: warn(rule.integer(1)),
    services: warn(rule.array(rule.oneOf([...builtInServices.map(({ name }) => name), ...own]))),
    moreServices: warn(rule.array(rule.any)),
    addOns: warn(rule.boolean),
    volumeProvisioner: warn(rule.boolean),
    simulatedBackends: rule.oneOf(['healthy', 'unreachable']),
    run: rule.record("like { 'controller:latest': 'bin/manager' }", aCommand),
    runEnv: rule.record("like { GOCOVERDIR: 'coverage' }", rule.string),
    runStrict: rule.boolean,
    runMode: rule.oneOf(['auto', 'namespaces', 'plain']),
    recorder: warn(rule.boolean),
    logCollector: warn(rule.boolean),
    recordingDirectory: stringOrNull('a path'),
    otlpEndpoint: rule.any,
    controllers: warn(rule.array(rule.string)),
    patience: rule.duration(),
    settings: warn(rule.object({ ...Object.fromEntries(settings), ...anyValues(own) }, { noun: 'service' })),
    https: warn((value, path) => (typeof value === 'object' ? port : rule.boolean)(value, path)),
    disks: rule.any,
    from: aSnapshot,
    startTime: rule.that(
      'a time such as "2030-01-01T00:00:00Z"',
      (time) => parseStartTime(time as string) !== undefined,
    ),
    version: stringOrNull('a string such as "1.35"'),
    featureGates: (gates, path) =>
      (Array.isArray(gates) && gates.length === 0 ? warn(gateValues) : gateValues)(gates, path),
  };
}

const gateValues = rule.record('like { ImageVolume: true }', rule.boolean);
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

/** Warns of settings for a service that the cluster does not run. The recorder starts on first use. */
export function warnOfUnusedSettings({ settings }: TestClusterOptions, planned: readonly string[]): void {
  const isUnused = (name: string) => builtInNamed(name) !== undefined && name !== 'recorder' && !planned.includes(name);
  const message = (name: string) =>
    `startCluster: settings.${name} has no effect, because this cluster runs no ${name}`;
  const unused = Object.keys(settings ?? {}).filter(isUnused);
  reportProblems(unused.map((name) => ({ message: message(name), isWarning: true })));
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
  checkOptionNames(`cluster.${method}`, Object(options), ['timeout']);
  // Such as a bare number in the place of `{ timeout }`.
  warnOfOptions(`cluster.${method}`, options, { timeout: rule.any });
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
