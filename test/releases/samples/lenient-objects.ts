import { deepEqual } from 'node:assert/strict';
import { type Session, until } from '../session.ts';

/** The last release whose defaults accepted these objects, and the first with `orrery.dev/v1`. */
export const lenientRelease = '9e1c4cb3';

const core = '/api/v1/namespaces/lagoon';
const statefulSets = '/apis/apps/v1/namespaces/lagoon/statefulsets';
const jobs = '/apis/batch/v1/namespaces/lagoon/jobs';

/** A field whose gate is off in 1.36, a PVC that is bound to a PV without a class, and a Job that completes although it cannot run. */
export async function createLenientObjects(session: Session): Promise<void> {
  const create = (path: string, name: string, spec?: object) =>
    session.send('POST', path, { metadata: { name }, spec });
  const labels = { app: 'pontoons' };
  const containers = [{ name: 'main', image: 'pontoon:1' }];
  const [accessModes, size] = [['ReadWriteOnce'], { storage: '1Gi' }];
  await create('/api/v1/namespaces', 'lagoon');
  await create(statefulSets, 'pontoons', {
    replicas: 0,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers } },
    updateStrategy: { rollingUpdate: { maxUnavailable: 3 } },
  });
  await create('/api/v1/persistentvolumes', 'silo', { accessModes, capacity: size, hostPath: { path: '/srv/silo' } });
  await create(`${core}/persistentvolumeclaims`, 'grain', { accessModes, resources: { requests: size } });
  await create(jobs, 'survey', {
    template: {
      spec: { restartPolicy: 'Never', containers: [{ name: 'main', image: 'sonar:1', command: ['sonar'] }] },
    },
  });
  await until(() => assertLenientObjects(session).then(() => true));
}

/** Each is written first, because a write drops what the cluster does not know. */
export async function assertLenientObjects(session: Session): Promise<void> {
  type Written = {
    spec: { updateStrategy?: { rollingUpdate?: { maxUnavailable?: number } }; volumeName?: string };
    status: { phase?: string; succeeded?: number };
  };
  const write = (path: string) =>
    session.send<Written>('PATCH', path, { metadata: { annotations: { visit: crypto.randomUUID() } } });
  const set = await write(`${statefulSets}/pontoons`);
  const claim = await write(`${core}/persistentvolumeclaims/grain`);
  const job = await write(`${jobs}/survey`);
  deepEqual(
    [
      set.spec.updateStrategy?.rollingUpdate?.maxUnavailable,
      claim.spec.volumeName,
      claim.status.phase,
      job.status.succeeded,
    ],
    [3, 'silo', 'Bound', 1],
  );
}
