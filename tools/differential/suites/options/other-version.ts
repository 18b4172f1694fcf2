import { patchTypes } from '../../run/api-connection.ts';
import type { Script } from '../../run/suite.ts';

const scaled = { spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' }, maxReplicas: 3 } };
const reported = { eventTime: '2020-03-01T10:00:00.000001Z', type: 'Normal', reason: 'Checked', action: 'Check' };

/** A small object is created in one version of its resource, and then read and written in the other. */
export const otherVersion: Script = {
  name: 'other version',
  async run(session) {
    const { namespace } = session;
    const reporter = { reportingController: 'watchdog', reportingInstance: 'watchdog-1' };
    const pairs = [
      ['events', 'api/v1', 'apis/events.k8s.io/v1', { involvedObject: { namespace } }],
      ['events', 'apis/events.k8s.io/v1', 'api/v1', { regarding: { namespace }, ...reported, ...reporter }],
      ['horizontalpodautoscalers', 'apis/autoscaling/v1', 'apis/autoscaling/v2', scaled],
      ['horizontalpodautoscalers', 'apis/autoscaling/v2', 'apis/autoscaling/v1', scaled],
    ] as const;
    for (const [index, [resource, first, second, content]] of pairs.entries()) {
      const name = `object-${index}`;
      const collection = (version: string) => `/${version}/namespaces/${namespace}/${resource}`;
      const path = `${collection(second)}/${name}`;
      await session.prepare({ method: 'POST', path: collection(first), body: { metadata: { name }, ...content } });
      const { body } = await session.check(`get in ${second}`, { path });
      await session.check(`update in ${second}`, { method: 'PUT', path, body });
      const patch = { contentType: patchTypes.merge, body: { metadata: { labels: { team: 'blue' } } } };
      await session.check(`patch in ${second}`, { method: 'PATCH', path, ...patch });
      await session.check(`get again in ${first}`, { path: `${collection(first)}/${name}` });
    }
  },
};
