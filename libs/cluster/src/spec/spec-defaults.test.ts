import { expect, it } from '@jest/globals';
import { checkModes, fitToMode } from '../modes/fit-to-mode.ts';
import { checkReferences } from './check-references.ts';
import type { ClusterSpec } from './cluster-spec.ts';
import { withDefaults, withoutDefaults } from './spec-defaults.ts';
import { withoutRedundant } from './spec-fields.ts';
import { flagsOfSpec, flagWords, specOfFlags } from './spec-flags.ts';

const kubernetesVersion = '1.38';
const simulated: ClusterSpec = { bus: 'nats', containers: 'simulated' };
const real: ClusterSpec = { bus: 'nats', containers: 'runc' };
const hosts: ClusterSpec = { ...real, nodeIps: ['192.0.2.1'], loadBalancerCidr: '192.0.2.224/28' };

it.each<[string, ClusterSpec, ClusterSpec]>([
  ['one process', { ...simulated, bus: 'memory' }, { controlApi: true }],
  ['separate processes', { ...simulated, processes: true }, { controlApi: true, nodeProcesses: 'shared' }],
  ['high availability', { ...simulated, topology: 'ha' }, { controlApi: true, nodeProcesses: 'shared' }],
  ['real containers', { ...real, processes: true }, { controlApi: true, hostPaths: 'node' }],
  [
    'several hosts',
    hosts,
    { hostPaths: 'node', podTraffic: 'tunneled', serverPorts: '6460-6499', announceWithoutQuorum: true },
  ],
])('a cluster with %s gets defaults that its modes accept', (_, spec, own) => {
  const complete = withDefaults(spec);
  expect(complete).toEqual({ ...spec, kubernetesVersion, restartUnresponsive: '30s', ...own });
  expect(() => [checkModes(complete), checkReferences(complete)]).not.toThrow();
  expect(withoutDefaults(complete)).toEqual({ ...spec, kubernetesVersion });
});

it.each(['join', 'server'] as const)('the mode %s keeps the defaults of several hosts', (mode) => {
  const { hostPaths, podTraffic, serverPorts, restartUnresponsive } = withDefaults(hosts);
  const inherited = { hostPaths, podTraffic, serverPorts, restartUnresponsive };
  expect(fitToMode(mode, inherited)).toEqual({ spec: inherited, warnings: [] });
});

it.each([simulated, hosts])('opposites survive storage and flags, with $containers containers', (mode) => {
  const opposites: ClusterSpec = {
    nodeProcesses: 'separate',
    restartUnresponsive: 'off',
    runStrict: false,
    controlApi: false,
    hostPaths: 'host',
    announceWithoutQuorum: false,
    podTraffic: 'routed',
    serverPorts: 'random',
  };
  const asked = { ...mode, kubernetesVersion: '1.37', processes: true, ...opposites };
  const stored = withoutRedundant(withoutDefaults(withDefaults(asked)));
  expect(withDefaults(specOfFlags(flagsOfSpec(stored)))).toEqual(asked);
  expect(flagWords(flagsOfSpec(stored))).toContain('--run-strict=false');
  expect(() => [checkModes(stored), checkReferences(stored)]).not.toThrow();
});
