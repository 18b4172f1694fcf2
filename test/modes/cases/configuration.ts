import { expect } from '@jest/globals';
import { Node, Pod } from '@orrery/api/objects';
import type { Cases } from '../case-cluster.ts';
import { pod } from './manifests.ts';

/** What `orrery.yaml` chooses. */
export const configuration: Cases = {
  async 'Pod Security enforces the configured default'(namespace) {
    await expect(namespace.create(pod('root', { securityContext: { privileged: true } }))).rejects.toThrow(
      'violates PodSecurity "baseline:latest"',
    );
  },

  async 'the API server and both kubelets have the configured version and pod limit'({ cluster }) {
    expect((await cluster.https.send({ path: '/version' })).body).toMatchObject({ major: '1', minor: '35' });
    const status = { capacity: { pods: '77' }, nodeInfo: { kubeletVersion: expect.stringMatching(/^v1\.35\./) } };
    expect((await cluster.api.list(Node)).items).toMatchObject([{ status }, { status }]);
  },

  async "the scheduler's second profile adds its node affinity"(namespace) {
    await namespace.create(...['one', 'two'].map((name) => pod(name, {}, { schedulerName: 'second-node' })));
    const pods = await namespace.untilAll(Pod, (all) => all.filter(({ spec }) => spec.nodeName).length === 2);
    expect(pods.map(({ spec }) => spec.nodeName)).toEqual(['node-2', 'node-2']);
  },
};
