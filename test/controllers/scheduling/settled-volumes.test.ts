import { expect, it } from '@jest/globals';
import { PersistentVolumeClaim, Pod } from '@orrery/api/objects';
import { startCluster } from '@orrery/testing';

it('binds a pod without an error when its PVC is bound before the scheduler begins to wait', async () => {
  const cluster = await startCluster({ volumeProvisioner: true });
  const metadata = { namespace: 'default', name: 'data' };
  await cluster.chaos.inject({
    kind: 'api-late',
    service: 'scheduler',
    resource: 'persistentvolumeclaims',
    delay: '5s',
  });
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  await cluster.settle(cluster.api.create(PersistentVolumeClaim, { metadata, spec: claim }));
  await cluster.settle(
    cluster.api.create(Pod, { metadata, spec: { volumes, containers: [{ name: 'main', image: 'app' }] } }),
  );
  await cluster.waitFor(Pod, metadata, (pod) => pod?.status.phase === 'Running');
  await cluster.close();
  expect(cluster.log.lines.filter(({ level }) => level === 'error')).toEqual([]);
});
