import { expect, it } from '@jest/globals';
import { planKindCluster } from './plan-kind-cluster.ts';

const config = { nodes: [{ extraPortMappings: [{ containerPort: '80', hostPort: '8080' }] }] };
const plan = (isRoot: boolean) => planKindCluster(config, {}, { containers: 'runc' }, isRoot);

it("a rootless cluster gets its port mappings and kind's storage", () => {
  expect(plan(false)).toMatchObject({
    flags: { publish: ['kind-control-plane=127.0.0.1:8080:80/TCP'], 'like-kind': 'kind' },
    warnings: [],
  });
});

it("root's cluster takes no port of the host, and keeps Orrery's storage", () => {
  const { flags, warnings } = plan(true);
  expect(flags).toEqual({ containers: 'runc', nodes: '1', 'node-names': 'kind-control-plane' });
  expect(warnings).toEqual([expect.stringContaining('extraPortMappings is ignored')]);
});

it('a cluster in Docker gets its port mappings, also for root', () => {
  expect(planKindCluster(config, {}, { containers: 'runc', driver: 'docker' }, true)).toMatchObject({
    flags: { driver: 'docker', publish: ['kind-control-plane=127.0.0.1:8080:80/TCP'], 'like-kind': 'kind' },
    warnings: [],
  });
});

it('a cluster in Docker rejects extraMounts with the reason', () => {
  const mounting = { nodes: [{}, { role: 'worker', extraMounts: [{ hostPath: 'files', containerPath: '/files' }] }] };
  expect(() => planKindCluster(mounting, {}, { containers: 'runc', driver: 'docker' })).toThrow(
    "cannot have the extraMounts of kind-worker: the container has none of this host's files",
  );
});
