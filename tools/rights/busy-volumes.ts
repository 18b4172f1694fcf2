import { readFileSync } from 'node:fs';
import { type ApiObject, PersistentVolume, PersistentVolumeClaim, Pod, resourceType, StorageClass } from '@orrery/api';
import type { TestCluster } from '@orrery/testing';
import { parseAllDocuments } from 'yaml';
import {
  claim,
  claimed,
  localClass,
  named,
  ofSize,
  podWith,
  snapshot,
} from '../../test/node/volumes/volume-objects.ts';

const kind = (resource: string) => resourceType<ApiObject>('snapshot.storage.k8s.io', 'v1', resource);

function manifest(name: string) {
  const text = readFileSync(new URL(`../../k8s-manifests/volume-snapshots/${name}.yaml`, import.meta.url), 'utf8');
  return parseAllDocuments(text).map((document) => document.toJS());
}

/** The life of a volume and its snapshot. Objects are encrypted, so that the provisioner watches what it would follow. */
export function busyVolumes(path: string) {
  return {
    name: 'volumes',
    options: { volumeProvisioner: true, logCollector: true, settings: { apiserver: { encryption: { path } } } },
    work,
  };
}

async function work(cluster: TestCluster): Promise<void> {
  const { api } = cluster;
  const key = named('data');
  const metadata = { name: 'own', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } };
  const resize = (size: string) => () =>
    api.patch(PersistentVolumeClaim, key, { type: 'merge', body: { spec: ofSize(size) } });
  const take = async (...steps: (() => Promise<unknown>)[]) => {
    for (const step of steps) await cluster.settle(step()).then(() => cluster.time.advance('2s'));
  };
  await take(
    () => api.create(StorageClass, localClass('own', { metadata, parameters: { enforceSize: 'true' } })),
    () => api.create(PersistentVolumeClaim, claim(key.name)),
    resize('1Ti'),
    resize('1Gi'),
    () => api.create(Pod, podWith(key.name, claimed(key.name))),
  );
  for (const definition of manifest('kinds')) await cluster.define(definition);
  await take(
    () => api.create(kind('volumesnapshotclasses'), manifest('snapshot-class')[0]),
    () => api.create(kind('volumesnapshots'), snapshot(key.name, key.name)),
    () => api.delete(kind('volumesnapshots'), key),
    () => api.delete(Pod, key),
    () => api.delete(PersistentVolumeClaim, key),
  );
  await cluster.waitForAll(PersistentVolume, (volumes) => volumes.length === 0);
}
