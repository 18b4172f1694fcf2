import { expect } from '@jest/globals';
import { PersistentVolumeClaim, Pod } from '@orrery/api/objects';
import type { CaseNamespace, Cases } from '../case-cluster.ts';
import { job, pod, shell } from './manifests.ts';

const mounts = (...names: string[]) => ({ volumeMounts: names.map((name) => ({ name, mountPath: `/${name}` })) });

function claim(spec: object) {
  const own = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } }, ...spec };
  return { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data' }, spec: own };
}

async function expectUsableClaim(namespace: CaseNamespace): Promise<void> {
  const spec = { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] };
  const volumeMounts = [{ name: 'data', mountPath: '/data', subPath: 'a/b' }];
  await namespace.create(job('writer', 'echo kept > /data/file; ls /data; cat /data/file', spec, { volumeMounts }));
  expect(await namespace.outcome('writer')).toEqual({ exitCode: 0, log: 'file\nkept\n' });
  await namespace.create(job('reader', 'echo more >> /data/file; cat /data/file', spec, { volumeMounts }));
  expect(await namespace.outcome('reader')).toEqual({ exitCode: 0, log: 'kept\nmore\n' });
  await namespace.until(PersistentVolumeClaim, 'data', ({ status }) => status.phase === 'Bound');
}

export const volumes: Cases = {
  async 'a script reads a ConfigMap, a Secret and the downward API, and cannot write there'(namespace) {
    const items = [{ path: 'name', fieldRef: { fieldPath: 'metadata.namespace' } }];
    const spec = {
      volumes: [
        { name: 'config', configMap: { name: 'config' } },
        { name: 'secret', secret: { secretName: 'secret' } },
        { name: 'facts', downwardAPI: { items } },
      ],
    };
    const script = 'echo $(cat /config/colour) $(cat /secret/word) $(cat /facts/name); echo red > /config/colour';
    await namespace.create(
      '{apiVersion: v1, kind: ConfigMap, metadata: {name: config}, data: {colour: green}}',
      '{apiVersion: v1, kind: Secret, metadata: {name: secret}, stringData: {word: quince}}',
      job('reader', script, spec, mounts('config', 'secret', 'facts')),
    );
    expect(await namespace.outcome('reader')).toEqual({
      exitCode: 1,
      log: expect.stringMatching(new RegExp(`^green quince ${namespace.name}\n.*Read-only file system`)),
    });
  },

  async 'an init container hands a file over in an emptyDir'(namespace) {
    const init = { name: 'init', image: 'app:1', ...shell('echo baton > /relay/file'), ...mounts('relay') };
    const spec = { initContainers: [init], volumes: [{ name: 'relay', emptyDir: {} }] };
    await namespace.create(job('relay', 'cat /relay/file; cat /relay/other', spec, mounts('relay')));
    expect(await namespace.outcome('relay')).toEqual({
      exitCode: 1,
      log: expect.stringMatching(/^baton\n.*No such file/),
    });
  },

  async 'a pod waits for the ConfigMap that it mounts'(namespace) {
    const spec = { volumes: [{ name: 'config', configMap: { name: 'late' } }] };
    await namespace.create(pod('waiter', mounts('config'), spec));
    expect((await namespace.event('waiter', 'FailedMount')).message).toContain('configmap "late" not found');
    expect((await namespace.until(Pod, 'waiter')).status.phase).toBe('Pending');
    await namespace.create('{apiVersion: v1, kind: ConfigMap, metadata: {name: late}}');
    await namespace.ready('waiter');
  },

  async 'a script writes to a subPath of a local PersistentVolume'(namespace) {
    const term = { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['node-2'] }] };
    const spec = {
      storageClassName: namespace.name,
      accessModes: ['ReadWriteOnce'],
      capacity: { storage: '1Mi' },
      local: { path: '/mnt/disk' },
      nodeAffinity: { required: { nodeSelectorTerms: [term] } },
    };
    await namespace.create(
      { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: namespace.name }, spec },
      claim({ storageClassName: namespace.name }),
    );
    await expectUsableClaim(namespace);
  },

  async 'a script writes to a volume of the default StorageClass'(namespace) {
    await namespace.create(claim({}));
    await expectUsableClaim(namespace);
  },
};
