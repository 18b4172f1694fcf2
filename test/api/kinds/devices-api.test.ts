import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { exerciseApiOperations, exerciseStatus } from '../../support/api-operations.ts';
import type { ResourceRequests } from '../../support/resource-requests.ts';
import { type ReadObject, TestNamespace } from '../../support/test-namespace.ts';

const api = { group: 'resource.k8s.io', version: 'v1' };

/** One field by server-side apply, beside what was created and updated. */
async function applyAnnotation(requests: ResourceRequests, { kind, metadata: { name } }: ReadObject): Promise<void> {
  const apiVersion = `${api.group}/${api.version}`;
  const applied = await requests.apply(name, {
    apiVersion,
    kind,
    metadata: { name, annotations: { applied: 'true' } },
  });
  expect(applied.metadata.annotations).toMatchObject({ applied: 'true', ticket: '42' });
}

const devices = { requests: [{ name: 'accelerator', exactly: { deviceClassName: 'fpga' } }] };

describe('the API of devices', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ services: ['storage', 'apiserver'], https: true });
  });
  afterAll(() => cluster.close());

  const namespaceOf = (name: string) => TestNamespace.create(cluster, name, { serviceAccount: false });

  it('serves every verb, and apply, for a DeviceClass with a CEL selector', () =>
    exerciseApiOperations(cluster, {
      ...api,
      resource: 'deviceclasses',
      template: { spec: { selectors: [{ cel: { expression: 'device.driver == "fpga.lab.test"' } }] } },
      beforeDelete: applyAnnotation,
    }));

  it('serves every verb, and apply, for a ResourceSlice of an unknown node', () =>
    exerciseApiOperations(cluster, {
      ...api,
      resource: 'resourceslices',
      template: {
        spec: {
          driver: 'fpga.lab.test',
          nodeName: 'no-such-node',
          pool: { name: 'rack-7', resourceSliceCount: 1 },
          devices: [{ name: 'slot-3' }],
        },
      },
      beforeDelete: applyAnnotation,
    }));

  it('records an allocation and then a consumer in the status of a ResourceClaim', async () => {
    await exerciseApiOperations(cluster, {
      ...api,
      resource: 'resourceclaims',
      subresources: ['status'],
      namespace: await namespaceOf('claims'),
      template: { spec: { devices } },
      beforeDelete: async (claims, claim) => {
        await applyAnnotation(claims, claim);
        const result = { request: 'accelerator', driver: 'fpga.lab.test', pool: 'rack-7', device: 'slot-3' };
        const allocation = { devices: { results: [result] } };
        const consumer = { resource: 'pods', name: 'pod', uid: 'some-uid' };
        await exerciseStatus(claims, claim.metadata.name, {
          patched: { allocation },
          keepsMetadata: true,
          updated: { allocation, reservedFor: [consumer] },
        });
      },
    });
  });

  it('serves every verb, and apply, for a template of claims', async () => {
    await exerciseApiOperations(cluster, {
      ...api,
      resource: 'resourceclaimtemplates',
      namespace: await namespaceOf('claim-templates'),
      template: { spec: { spec: { devices } } },
      beforeDelete: applyAnnotation,
    });
  });
});
