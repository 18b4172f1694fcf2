import { expect, it } from '@jest/globals';
import { Namespace, Node, PersistentVolumeClaim, Secret, StatefulSet } from '@orrery/api';
import { may, Reconciler, type SyncContext } from '@orrery/controller';
import { defineKind, field, type ObjectOf } from '@orrery/operator';
import { startCluster, testReconciler } from '@orrery/testing';
import { keyNamed } from './shop.fixture.ts';

const Database = defineKind({ group: 'example.org', kind: 'Database', spec: {}, status: { ready: field.integer() } });
type Database = ObjectOf<typeof Database>;

/** The type check of this file is half of its test: nothing in it needs a cast. */
@Reconciler({ for: Database, owns: [StatefulSet], rights: [may('get', Secret)] })
class DatabaseReconciler {
  async sync({ metadata }: Database, { api, apply, setStatus }: SyncContext<Database>) {
    if (!(await api.get(Secret, { namespace: metadata.namespace, name: metadata.name }))) throw new Error('no login');
    const labels = { app: metadata.name };
    const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    const { status } = await apply(StatefulSet, {
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [{ name: 'main', image: 'database' }] } },
        volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
      },
    });
    setStatus({ ready: status.readyReplicas ?? 0 });
  }
}

it('runs a StatefulSet with claims in testReconciler with the volume provisioner', async () => {
  await testReconciler(DatabaseReconciler, {
    cluster: { volumeProvisioner: true },
    setUp: ({ api }) => api.create(Secret, { metadata: keyNamed('main') }),
    steps: [
      {
        name: 'create',
        act: (api) => Database.client(api).create('main', {}),
        check: async (api) => {
          expect((await Database.client(api).get('main'))?.status?.ready).toBe(1);
          expect((await api.get(PersistentVolumeClaim, keyNamed('data-main-0')))?.status.phase).toBe('Bound');
        },
      },
    ],
    replay: 'calm',
  });
});

it("takes a cluster-scoped object's own key, and a Namespace without a spec", async () => {
  const cluster = await startCluster({ services: ['storage', 'apiserver'] });
  try {
    await cluster.api.create(Namespace, { metadata: { name: 'plain' } });
    const { metadata } = await cluster.api.create(Node, { metadata: { name: 'spare' } });
    const key = { namespace: metadata.namespace, name: metadata.name };
    expect((await cluster.api.get(Node, key))?.metadata.uid).toBe(metadata.uid);
    expect((await cluster.informer(Node)).lister.get(key)?.metadata.uid).toBe(metadata.uid);
  } finally {
    await cluster.close();
  }
});
