import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { TestCluster } from '@orrery/testing';
import { startApiServer } from './api-server.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startApiServer('1.38');
});
afterAll(() => cluster.close());

async function invalidFields(path: string, object: object): Promise<string[]> {
  const { status, body } = await cluster.raw.post(path, { metadata: { generateName: 'a-' }, ...object });
  return status === 201 ? [] : body.details.causes.map(({ field }: { field: string }) => field);
}

it('validates volume modes, file owners and the gRPC mode', async () => {
  const submit = (mode: number, user: number, grpcMode: string) => {
    const volumes = [
      { name: 'a', emptyDir: { mode } },
      { name: 'b', secret: { secretName: 's', defaultUser: user, items: [{ key: 'k', path: 'p', user }] } },
      { name: 'c', projected: { sources: [{ serviceAccountToken: { path: 'p', user } }] } },
    ];
    const containers = [{ name: 'c', image: 'i', livenessProbe: { grpc: { port: 1, mode: grpcMode } } }];
    return invalidFields('/api/v1/namespaces/default/podtemplates', {
      template: { spec: { serviceAccountName: 'a', volumes, containers } },
    });
  };
  const fields = [
    'volumes[0].emptyDir.mode',
    'volumes[1].secret.defaultUser',
    'volumes[1].secret.items[0].user',
    'volumes[2].projected.sources[0].serviceAccountToken.user',
    'containers[0].livenessProbe.grpc.mode',
  ].map((field) => `template.spec.${field}`);
  expect(await submit(0, 0, 'Plaintext')).toEqual([]);
  expect(await submit(0o1777, 2 ** 31 - 1, 'TLS')).toEqual([]);
  expect(await submit(0o2000, 2 ** 31, 'tls')).toEqual(fields);
  expect(await submit(-1, -1, '')).toEqual(fields);
});

it.each([
  ['at their limits', { ints: Array(48).fill(1) }, 64, []],
  ['with too many values', { ints: Array(49).fill(1) }, 1, ['spec.devices[0]']],
  ['on too many devices', { ints: [1] }, 65, ['spec.devices']],
  ['that are empty', { bools: [] }, 1, [expect.stringContaining('attributes[a]')]],
  ['with a long string', { strings: ['x'.repeat(65)] }, 1, ['spec.devices[0].attributes[a].strings[0]']],
  ['with an invalid version', { versions: ['1.0.0', '1'] }, 1, ['spec.devices[0].attributes[a].versions[1]']],
])('validates list attributes %s', async (_, a, length, fields) => {
  const devices = Array.from({ length }, (_, i) => ({ name: `d${i}`, attributes: { a } }));
  const spec = { driver: 'example.com', allNodes: true, pool: { name: 'a', resourceSliceCount: 1 }, devices };
  expect(await invalidFields('/apis/resource.k8s.io/v1/resourceslices', { spec })).toEqual(fields);
});
