import { expect, it } from '@jest/globals';
import type { ClusterSpec } from '@orrery/cluster/basics';
import { fileSpec } from './file-manifest.ts';

it.each<[string, ClusterSpec]>([
  ['--service', { userServices: ['/srv/service.js'] }],
  ['--scheduler-plugin', { schedulerPlugins: ['A=/srv/plugin.js'] }],
  ['--node-mount', { nodeMounts: ['/:/host'] }],
  ['--publish', { publish: ['80:30080'] }],
  ['--etcd-port', { etcdPort: 2379 }],
  ['--dashboard-port', { dashboardPort: 8080 }],
  ['--host-paths host', { hostPaths: 'host' }],
  ['--container-runtime-endpoint', { runtimeSocket: '/run/containerd.sock' }],
  ['--nats-url', { natsUrl: 'nats://example.test' }],
  ['--log-loki', { logLoki: 'http://example.test' }],
  ['--otlp-endpoint', { otlpEndpoint: 'http://example.test' }],
  ['--cloud-provider', { cloudProvider: 'http://example.test' }],
  ['--token-auth-file', { tokenAuthFile: { text: 'token,user,1' } }],
  ['--audit-policy', { auditPolicy: '/srv/policy.yaml' }],
  ['--kubelet-config', { kubeletConfig: { staticPodPath: 'pods' } }],
  ['--kubelet-config', { kubeletConfig: { imageCredentialProviderConfig: 'providers' } }],
  ['--kubelet-config', { kubeletConfig: { readOnlyPort: 10_255 } }],
  ['--scheduler-config', { schedulerConfig: { extenders: [{ urlPrefix: 'http://example.test' }] } }],
  [
    '--authorization-config',
    { authorizationConfig: { authorizers: [{ webhook: { connectionInfo: { kubeConfigFile: 'k' } } }] } },
  ],
  ['--admission-control-config-file', { admissionControlConfigFile: { plugins: [{ path: 'other' }] } }],
])('drops %s and names it', (flag, fields) => {
  const { spec, dropped } = fileSpec({ containers: 'runc', ...fields });
  expect([spec, dropped]).toEqual([{ containers: 'runc', hostPaths: 'node', controlApi: true }, [flag]]);
});

it('keeps what stays inside the cluster, and leaves the port and the bus to the new host', () => {
  const kept: ClusterSpec = {
    containers: 'simulated',
    nodes: 3,
    kubernetesVersion: '1.35',
    kubeletConfig: { maxPods: 20 },
    auditPolicy: { rules: [{ level: 'None', nonResourceURLs: ['/healthz'] }] },
  };
  expect(fileSpec({ ...kept, port: 6443, bus: 'nats', dashboardPort: 0 })).toEqual({
    spec: { ...kept, controlApi: true },
    dropped: [],
    warnings: [],
  });
});
