import { describe, expect, it } from '@jest/globals';
import { parseKindConfig } from './kind-config.ts';
import { planKindCluster } from './plan-kind-cluster.ts';

const head = 'kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\n';
const plan = (yaml: string, overrides = {}, script = {}) =>
  planKindCluster(parseKindConfig(Buffer.from(head + yaml)), overrides, script);

describe("kind's config", () => {
  it('gives one untainted control-plane node by default', () => {
    const labels = { 'node-role.kubernetes.io/control-plane': '' };
    expect(plan('nodes: []').nodes).toEqual([
      { name: 'kind-control-plane', role: 'control-plane', isTainted: false, labels },
    ]);
  });

  it('becomes flags of orrery up', () => {
    const config = `name: overridden
nodes: [{ role: worker }, { image: "localhost:5000/kindest/node:v1.34.2@sha256:00" }, { role: worker }]
featureGates: { ImageVolume: yes }
runtimeConfig: { api/beta: true }
networking: { ipFamily: dual, apiServerPort: 7443, kubeProxyMode: nftables, disableDefaultCNI: false }`;
    const { flags, warnings } = plan(config, { name: 'a' });
    expect(warnings).toEqual([]);
    expect(flags).toEqual({
      nodes: '3',
      'node-names': 'a-control-plane,a-worker,a-worker2',
      'kubernetes-version': '1.34',
      'feature-gates': ['ImageVolume=true'],
      'runtime-config': 'api/beta=true',
      'dual-stack': true,
      port: '7443',
      'proxy-mode': 'nftables',
    });
  });

  it('keeps the spelling of labels, through merge keys and in UTF-16', () => {
    const yaml = `\uFEFF${head}nodes:\r\n- &a { labels: { v: 1.10, ok: yes, none: } }\r\n- { <<: *a, role: worker }\r\n---\r\n`;
    const labels = { v: '1.10', ok: 'yes', none: '' };
    expect(parseKindConfig(Buffer.from(yaml, 'utf16le')).nodes).toEqual([{ labels }, { role: 'worker', labels }]);
  });

  describe('with node-labels in kubeadm patches', () => {
    const patch = (kind: string, args: string) =>
      JSON.stringify(`kind: ${kind}Configuration\nnodeRegistration:\n  kubeletExtraArgs: ${args}\n`);

    it('labels the nodes that kubeadm would', () => {
      const { nodes, warnings } = plan(`kubeadmConfigPatches: [${patch('Join', '{ node-labels: pool=all }')}]
nodes:
- { role: worker, labels: { own: a } }
- kubeadmConfigPatches: [${patch('Init', '{ node-labels: "ingress-ready=true, empty=" }')}]
- { role: worker, kubeadmConfigPatches: [${patch('Join', '[{ name: node-labels, value: zone=b }]')}] }`);
      expect(warnings).toEqual([]);
      expect(nodes[0]?.labels).toMatchObject({ 'ingress-ready': 'true', empty: '' });
      expect(nodes[0]?.labels).not.toHaveProperty('pool');
      expect(nodes.slice(1).map(({ labels }) => labels)).toEqual([{ own: 'a', pool: 'all' }, { zone: 'b' }]);
    });

    it.each([
      [patch('Join', '{ node-labels: a=b, max-pods: 9 }'), 'ignored, except for node-labels:', { a: 'b' }],
      [patch('Init', '{ node-labels: a=b }'), 'ignored:', {}],
      [patch('Join', '{ node-labels: a=b c }'), 'ignored:', {}],
      [patch('Join', '*missing'), 'ignored:', {}],
      [patch('Join', '{'), 'ignored:', {}],
    ])('warns of what it leaves out of %s', (text, warning, labels) => {
      const { nodes, warnings } = plan(`nodes: [{}, { role: worker, kubeadmConfigPatches: [${text}] }]`);
      expect(warnings).toEqual([expect.stringContaining(`nodes[1].kubeadmConfigPatches is ${warning}`)]);
      expect(nodes[1]?.labels).toEqual(labels);
    });
  });

  it('has a warning for each thing that is not honoured', () => {
    const config = `kubeadmConfigPatches: [a]
networking: { ipFamily: ipv6, disableDefaultCNI: true }
nodes: [{ extraMounts: [] }, { extraPortMappings: [{ containerPort: 80 }] }]`;
    const { warnings } = plan(config, { image: 'kindest/node:v1.29.2' }, { 'kubernetes-version': '1.33' });
    expect(warnings.map((warning) => warning.split(' is ignored')[0])).toEqual([
      'node image kindest/node:v1.29.2',
      'kubeadmConfigPatches',
      'networking.ipFamily',
      'networking.disableDefaultCNI',
      'nodes[1].extraPortMappings',
      'the control-plane nodes share one API server and one storage member',
    ]);
  });

  it.each([
    ['name: My_Cluster', "'My_Cluster' is not a valid cluster name, cluster names must match `^[a-z0-9.-]+$`"],
    [`name: ${'a'.repeat(50)}`, 'must be no more than 63'],
    ['nodes: [{ role: worker }]', 'must have at least one control-plane node'],
    ['nodes: [{}, { role: master }]', 'invalid configuration for node 1: "master" is not a valid node role'],
    ['nodes: [{ labels: { a: b c } }]', 'label a=b c: '],
    ['nodes: [{ label: {} }]', 'field nodes[0].label not found'],
    ['nodes: 3', 'nodes must be a list'],
    ['featureGates: { A: maybe }', 'featureGates.A must be true or false'],
    ['networking: { ipFamily: both }', 'invalid ipFamily: both'],
    ['kind: Cluster', 'at line 3'],
    ['nodes: [{ image: "kindest/node:v1.29.2" }]', "none of Orrery's Kubernetes versions"],
    ['nodes: [{ image: "kindest/node:latest" }]', '--kubernetes-version'],
    ['nodes: [{ image: "n:v1.34.0" }, { image: "n:v1.35.0" }]', 'nodes cannot differ in version (1.34, 1.35)'],
  ])('is rejected with %s', (yaml, message) => {
    expect(() => plan(yaml)).toThrow(message);
  });
});
