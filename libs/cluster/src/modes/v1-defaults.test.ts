import { expect, it } from '@jest/globals';
import type { ClusterSpec } from '../spec/cluster-spec.ts';
import { withoutUsual } from '../spec/spec-fields.ts';
import { checkModes, fitToMode } from './fit-to-mode.ts';
import { withV1Defaults } from './v1-defaults.ts';

const everywhere = { kubernetesVersion: '1.36', runStrict: true, classlessVolumes: 'ignored' };
const simulated: ClusterSpec = { bus: 'nats', containers: 'simulated' };
const real: ClusterSpec = { bus: 'nats', containers: 'runc' };

it.each<[string, ClusterSpec, ClusterSpec]>([
  ['one process', { ...simulated, bus: 'memory' }, { controlApi: true }],
  ['separate processes', { ...simulated, processes: true }, { controlApi: true, nodeProcesses: 'shared' }],
  ['high availability', { ...simulated, topology: 'ha' }, { controlApi: true, nodeProcesses: 'shared' }],
  ['real containers', { ...real, processes: true }, { controlApi: true, hostPaths: 'node' }],
  ['several hosts', { ...real, nodeIps: ['192.0.2.1'] }, { podTraffic: 'tunneled', serverPorts: '6460-6499' }],
  [
    'load balancer addresses',
    {
      ...real,
      nodeIps: ['192.0.2.1'],
      loadBalancerCidr: '192.0.2.224/28',
      podTraffic: 'routed',
      serverPorts: 'random',
    },
    { announceWithoutQuorum: true },
  ],
])('a cluster with %s gets the defaults that its modes keep', (_, spec, own) => {
  const complete = withV1Defaults(spec, spec);
  expect(complete).toEqual({ ...spec, ...everywhere, restartUnresponsive: '30s', ...own });
  expect(() => checkModes(complete)).not.toThrow();
});

it.each(['deployment', 'test'] as const)('the mode %s warns of no default', (mode) => {
  const fitted = fitToMode(mode, withV1Defaults({}, {}, [mode]));
  expect(fitted).toMatchObject({ spec: everywhere, warnings: [] });
});

it.each([simulated, real])('a usual value switches its default off, with $containers containers', (mode) => {
  const asked: ClusterSpec = {
    ...mode,
    processes: true,
    runStrict: false,
    controlApi: false,
    hostPaths: 'host',
    nodeProcesses: 'separate',
    restartUnresponsive: 'off',
    classlessVolumes: 'preferred',
  };
  const resolved = withoutUsual(asked);
  expect(withV1Defaults(resolved, asked)).toEqual({ ...resolved, kubernetesVersion: '1.36' });
});

it('a stored version stays', () => {
  expect(withV1Defaults({ kubernetesVersion: '1.37' }, {}).kubernetesVersion).toBe('1.37');
});
