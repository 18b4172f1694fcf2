import { expect, it } from '@jest/globals';
import { type ClusterSpec, specHeader, withDefaults, withoutDefaults } from '@orrery/cluster/basics';
import { offerOf, sharedSpecOf } from '../launcher/servers/shared-spec.ts';
import { resolvedOptions } from '../options/up-options.ts';
import type { ClusterRecord } from './cluster-record.ts';
import { backedUpOptions, joinedSpec, keptSpec, withKept } from './earlier-defaults.ts';
import { marking } from './stored-spec.driver.ts';

const kubernetesVersion = '1.35';
const real: ClusterSpec = { bus: 'nats', containers: 'runc' };
const simulated: ClusterSpec = { bus: 'nats', containers: 'simulated' };
const hosts: ClusterSpec = { ...real, nodeIps: ['192.0.2.1'], loadBalancerCidr: '192.0.2.224/28' };
const gates = expect.objectContaining({ MaxUnavailableStatefulSet: true });

/** As release 0.5.0 has left it. */
function released(spec: ClusterSpec): ClusterRecord {
  return { directory: { format: 1, kubernetesVersion: spec.kubernetesVersion }, resolved: resolvedOptions(spec) };
}

it.each<[string, ClusterSpec, ClusterSpec]>([
  ['simulated pods', simulated, {}],
  ['separate processes', { ...simulated, processes: true }, { nodeProcesses: 'separate' }],
  ['real containers', real, { hostPaths: 'host' }],
  ['hostPaths of its nodes', { ...real, hostPaths: 'node' }, {}],
  [
    'several hosts',
    hosts,
    { hostPaths: 'host', podTraffic: 'routed', serverPorts: 'random', announceWithoutQuorum: false },
  ],
])('a released cluster with %s keeps what it depends on, through every later start', (_, spec, kept) => {
  const before = released({ ...spec, kubernetesVersion });
  expect(keptSpec(before)).toEqual(kept);
  const resolved = withDefaults(withKept(resolvedOptions(spec), kept));
  expect(resolved).toMatchObject(kept);
  expect(keptSpec({ ...marking('1.37', before), resolved })).toEqual(kept);
});

it('a released cluster without a version keeps its fields beside other gates, unless they name the same', () => {
  const kept = keptSpec(released(simulated));
  expect(kept).toEqual({ featureGates: gates });
  const { featureGates } = withKept({ featureGates: { ImageVolume: false, GenericWorkload: false } }, kept);
  expect(featureGates).toMatchObject({ MaxUnavailableStatefulSet: true, ImageVolume: false, GenericWorkload: false });
});

it('a released backup that was restored but never started keeps the same', () => {
  const restored = { directory: { format: 1 }, asked: { containers: 'runc' } };
  expect(keptSpec(restored)).toEqual({ hostPaths: 'host', featureGates: gates });
});

it('a flag replaces a kept value', () => {
  expect(withKept({ hostPaths: 'node' }, keptSpec(released(real))).hostPaths).toBe('node');
});

it('a new directory keeps nothing, also where a copy has written its options before the first start', () => {
  expect(keptSpec({})).toEqual({});
  expect(keptSpec({ ...marking(undefined), resolved: resolvedOptions(real) })).toEqual({});
});

it('only a released backup gets the earlier defaults', () => {
  const options = resolvedOptions(real);
  const earlier = { apiVersion: 'orrery.dev/v1alpha1', ...real };
  for (const backup of [options, { ...options, spec: earlier }])
    expect(backedUpOptions(backup).spec).toMatchObject({ ...real, hostPaths: 'host', featureGates: gates });
  const current = { ...options, spec: { ...specHeader, ...real } };
  expect(backedUpOptions(current)).toEqual(current);
});

it('a server that joins a released cluster gets the earlier defaults', () => {
  const joined = { ...joinedSpec(sharedSpecOf(hosts).spec, ['192.0.2.2']), ...real, nodeIps: ['192.0.2.2'] };
  expect(withDefaults(joined)).toMatchObject(keptSpec(released(hosts)));
});

it('a server that joins a new cluster is told its defaults, and gets no earlier one', () => {
  const { spec, warnings } = offerOf(withoutDefaults(withDefaults(hosts)));
  expect(warnings).toEqual([]);
  expect(spec).toMatchObject({
    hostPaths: 'node',
    podTraffic: 'tunneled',
    serverPorts: '6460-6499',
    announceWithoutQuorum: true,
  });
  expect(joinedSpec(spec, ['192.0.2.2'])).toEqual(spec);
});
