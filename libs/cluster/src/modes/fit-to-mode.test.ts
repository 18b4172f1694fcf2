import { describe, expect, it } from '@jest/globals';
import { checkReferences } from '../spec/check-references.ts';
import type { ClusterSpec } from '../spec/cluster-spec.ts';
import { checkModes, fitToMode, rejectionsOf } from './fit-to-mode.ts';
import { obstacleTo } from './instruments.ts';
import { displacedFields } from './override-spec.ts';

describe('a fork', () => {
  const original: ClusterSpec = { nodes: 3, port: 7000, processes: true, without: ['scheduler'], logLoki: 'http://a' };

  it('names what it drops, by reason', () => {
    expect(fitToMode('fork', original, { sameConfig: false })).toEqual({
      spec: { nodes: 3 },
      warnings: [
        'dropped --processes: a fork runs in one process',
        'dropped --log-loki: a fork reaches nothing outside itself',
        'dropped --without: the copy has --same-config=false',
      ],
    });
  });

  it('keeps the configuration, but nothing that reaches outside', () => {
    const fitted = (cloudProvider: string) => fitToMode('fork', { ...original, cloudProvider }).spec;
    expect(fitted('none')).toEqual({ nodes: 3, without: ['scheduler'], cloudProvider: 'none' });
    expect(fitted('http://cloud')).toEqual({ nodes: 3, without: ['scheduler'] });
  });

  it('does not warn of fields with their usual values', () => {
    expect(fitToMode('fork', { processes: false, topology: 'single', without: [] }).warnings).toEqual([]);
  });
});

it.each<[ClusterSpec, string]>([
  [{ bus: 'memory', cni: 'none' }, '--node-ip and --cni none need real containers'],
  [{ bus: 'memory', containers: 'runc', cni: 'none' }, '--cni none needs --bus nats'],
  [{ containers: 'simulated', publish: ['1:2'] }, 'need --containers runc'],
  [{ nodeProcesses: 'shared' }, '--node-processes shared needs --processes'],
  [{ nodeProcesses: 'shared', processes: true, containers: 'runc' }, 'needs simulated pods'],
  [{ topology: 'ha', storageReplicas: 1 }, 'has three storage members'],
  [{ nodeIps: ['192.0.2.1'], nodes: 2 }, 'makes this host one node; omit --nodes,'],
])('up rejects %j', (spec, message) => {
  expect(() => checkModes(spec)).toThrow(message);
});

it.each<[ClusterSpec, boolean]>([
  [{ storage: 'etcd://localhost:2379' }, true],
  [{ natsUrl: 'nats://bus.example?ca=/127.0.0.1/ca.pem' }, false],
  [{ otlpEndpoint: 'grpc://127.0.0.1:4317' }, true],
  [{ otlpEndpoint: 'http://127.0.0.1:4318' }, false],
])('without root, %j is rejected: %s', (spec, isRejected) => {
  expect(rejectionsOf('rootless', spec).length > 0).toBe(isRejected);
});

it('a deployment rejects a configuration that names files of this host', () => {
  const authorizers = [{ webhook: { connectionInfo: { kubeConfigFile: '/etc/webhook.conf' } } }];
  expect(() => fitToMode('deployment', { authorizationConfig: { authorizers } })).toThrow('names files of this host');
  expect(fitToMode('deployment', { kubeletConfig: { maxPods: 5 } }).spec).toEqual({ kubeletConfig: { maxPods: 5 } });
});

it.each<[ClusterSpec, string]>([
  [{ nodeNames: ['a', 'b', 'c'] }, 'add --nodes 3'],
  [{ nodeNames: ['node-2'] }, 'the same name'],
  [{ nodeMounts: ['node-3=/a:/b'] }, 'no node node-3'],
  [{ logLoki: 'http://a', without: ['log-collector'] }, '--log-loki and --without log-collector exclude each other'],
])('two nodes cannot have %j', (spec, message) => {
  expect(() => checkReferences({ nodes: 2, ...spec })).toThrow(message);
});

it('a later choice displaces the fields that exclude it, unless it changes nothing', () => {
  const earlier: ClusterSpec = { processes: true, nodeProcesses: 'shared', nodes: 2 };
  expect(displacedFields(earlier, { bus: 'memory' })).toEqual(['processes', 'nodeProcesses']);
  expect(displacedFields({ bus: 'memory', containers: 'runc' }, { bus: 'memory' })).toEqual([]);
});

it.each<[ClusterSpec, RegExp]>([
  [{ containers: 'simulated' }, /^undefined$/],
  [{ containers: 'simulated', controlApi: false }, /--control-api off/],
  [{ containers: 'runc' }, /^undefined$/],
  [{ containers: 'runc', controlApi: false }, /--control-api off/],
  [{ containers: 'simulated', topology: 'ha' }, /separate processes/],
])('what keeps the clock of %j from being adjusted matches %s', (spec, reason) => {
  expect(String(obstacleTo('clock', spec))).toMatch(reason);
});
