import { expect, it } from '@jest/globals';
import { type EndpointSlice, encodeObject, type Pod, type Service } from '@orrery/api/objects';
import { RestoredPods } from './restored-pods.ts';

function pod(containerID: string, { ready = true, ip = '10.0.0.2', imageID = 'app@sha256:1' } = {}): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: 'db',
      namespace: 'shop',
      uid: 'u',
      labels: { app: 'db' },
      creationTimestamp: '',
      resourceVersion: '1',
    },
    spec: { containers: [{ name: 'main', image: 'app:1' }] },
    status: {
      conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }],
      podIPs: [{ ip }],
      containerStatuses: [
        { name: 'main', containerID, ready, image: '', imageID, restartCount: 0, state: { running: {} } },
      ],
    },
  };
}

const restored = new RestoredPods({
  objects: [{ key: '/registry/core/pods/shop/db', value: encodeObject(pod('old')), modRevision: 0 }],
});

it.each([
  ['still has its saved status', pod('old'), 1],
  ['is starting', pod('new', { ready: false }), 1],
  ['is Ready in a new container', pod('new'), 0],
])('a restore that finds a pod that %s waits accordingly', (_, now, count) => {
  expect(restored.unready([now])).toHaveLength(count);
});

it.each([
  ['its old address', [{ addresses: ['10.0.0.2'] }], 1],
  ['its new address as not ready', [{ addresses: ['10.0.0.9'], conditions: { ready: false } }], 1],
  ['nothing', [], 1],
  ['its new address', [{ addresses: ['10.0.0.9'] }], 0],
])("a restore that finds a pod's Service listing %s waits accordingly", (_, endpoints, count) => {
  const service = { metadata: { name: 'db', namespace: 'shop' }, spec: { selector: { app: 'db' } } };
  const labels = {
    'kubernetes.io/service-name': 'db',
    'endpointslice.kubernetes.io/managed-by': 'endpointslice-controller.k8s.io',
  };
  const slice = {
    metadata: { namespace: 'shop', labels },
    endpoints: endpoints.map((one) => ({ ...one, targetRef: { uid: 'u' } })),
  };
  const stale = restored.staleServices(
    [pod('new', { ip: '10.0.0.9' })],
    [service as unknown as Service],
    [slice as unknown as EndpointSlice],
  );
  expect(stale).toHaveLength(count);
});

it('a tag has moved if its digest differs, whatever repository names it', () => {
  expect(restored.changedImages([pod('new', { imageID: 'mirror/app@sha256:1' })])).toEqual([]);
  expect(restored.changedImages([pod('new', { imageID: 'app@sha256:2' })])).toEqual(['app:1']);
});
