import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import {
  type Device,
  DeviceClass,
  Node,
  Pod,
  ResourceClaim,
  ResourceClaimTemplate,
  ResourceSlice,
  ServiceAccount,
} from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';

const namespace = 'default';
const driver = 'gpu.example.com';
const requests = [{ name: 'gpu', exactly: { deviceClassName: 'gpu' } }];

describe('pods with devices', () => {
  let cluster: TestCluster;
  beforeEach(async () => {
    cluster = await startQuietCluster({ nodes: 2, patience: '30s' });
    await cluster.waitFor(ServiceAccount, { namespace, name: 'default' }, (found) => found !== undefined);
    const selectors = [{ cel: { expression: `device.driver == "${driver}"` } }];
    await cluster.settle(cluster.api.create(DeviceClass, { metadata: { name: 'gpu' }, spec: { selectors } }));
    const metadata = { namespace, name: 'gpu' };
    const template = { metadata, spec: { spec: { devices: { requests } } } };
    await cluster.settle(cluster.api.create(ResourceClaimTemplate, template));
  });
  afterEach(() => cluster.close());

  const publish = (nodeName: string, devices: Device[]) => {
    const pool = { name: nodeName, generation: 1, resourceSliceCount: 1 };
    const spec = { driver, nodeName, pool, devices };
    return cluster.settle(cluster.api.create(ResourceSlice, { metadata: { name: nodeName }, spec }));
  };
  const pod = (name: string, claim: object = { resourceClaimTemplateName: 'gpu' }) => {
    const containers = [{ name: 'main', image: 'web:1', resources: { claims: [{ name: 'gpu' }] } }];
    const spec = { containers, resourceClaims: [{ name: 'gpu', ...claim }] };
    return cluster.settle(cluster.api.create(Pod, { metadata: { namespace, name }, spec }));
  };
  const runs = (name: string) =>
    cluster.waitFor(Pod, { namespace, name }, (found) => found?.status.phase === 'Running');
  const waits = async (name: string) => {
    const messageOf = (found: Pod | undefined) =>
      found?.status.conditions?.find(({ reason }) => reason === 'Unschedulable')?.message;
    return messageOf(await cluster.waitFor(Pod, { namespace, name }, (found) => messageOf(found) !== undefined));
  };
  const remove = (name: string) => cluster.settle(cluster.api.delete(Pod, { namespace, name }));
  const claims = async () => (await cluster.settle(cluster.api.list(ResourceClaim))).items;

  it('get one each, go where it is, and leave it to the next', async () => {
    await publish('node-2', [{ name: 'gpu-0' }]);
    await pod('a');
    expect((await runs('a'))?.spec.nodeName).toBe('node-2');
    const [claim] = await claims();
    expect(claim?.status).toMatchObject({
      allocation: {
        devices: { results: [{ request: 'gpu', driver, pool: 'node-2', device: 'gpu-0' }] },
        nodeSelector: { nodeSelectorTerms: [{ matchFields: [{ values: ['node-2'] }] }] },
      },
      reservedFor: [{ resource: 'pods', name: 'a' }],
    });
    await pod('b');
    expect(await waits('b')).toContain('0/2 nodes are available: 2 cannot allocate all claims.');
    await remove('a');
    await runs('b');
    expect(await claims()).toHaveLength(1);
  });

  it('share a claim, which gives its device back after the last one', async () => {
    await publish('node-1', [{ name: 'gpu-0' }]);
    const key = { namespace, name: 'shared' };
    await cluster.settle(cluster.api.create(ResourceClaim, { metadata: key, spec: { devices: { requests } } }));
    for (const name of ['a', 'b']) await pod(name, { resourceClaimName: 'shared' });
    for (const name of ['a', 'b']) expect((await runs(name))?.spec.nodeName).toBe('node-1');
    for (const name of ['a', 'b']) await remove(name);
    const free = await cluster.waitFor(ResourceClaim, key, (found) => found?.status.allocation === undefined);
    expect(free?.status.reservedFor).toBeUndefined();
  });

  it('wait for a claim and its class', async () => {
    const key = { namespace, name: 'mine' };
    await pod('a', { resourceClaimName: 'mine' });
    expect(await waits('a')).toContain('resourceclaim.resource.k8s.io "mine" not found');
    const other = [{ name: 'one', exactly: { deviceClassName: 'fpga' } }];
    await cluster.settle(cluster.api.create(ResourceClaim, { metadata: key, spec: { devices: { requests: other } } }));
    const missing = 'request one: device class fpga does not exist';
    await cluster.waitFor(
      Pod,
      { namespace, name: 'a' },
      (found) => found?.status.conditions?.some(({ message }) => message?.includes(missing)) === true,
    );
    await publish('node-1', [{ name: 'fpga-0' }]);
    await cluster.settle(cluster.api.create(DeviceClass, { metadata: { name: 'fpga' }, spec: {} }));
    await runs('a');
  });

  describe('as extended resources', () => {
    const resource = 'example.com/gpu';
    const requesting = (name: string, limits: Record<string, string> = { [resource]: '1' }) => {
      const spec = { containers: [{ name: 'main', image: 'web:1', resources: { limits } }] };
      return cluster.settle(cluster.api.create(Pod, { metadata: { namespace, name }, spec }));
    };
    const serve = () => {
      const body = { spec: { extendedResourceName: resource } };
      return cluster.settle(cluster.api.patch(DeviceClass, { namespace: '', name: 'gpu' }, { type: 'merge', body }));
    };
    const advertise = (name: string) => {
      const patch = { type: 'merge', body: { status: { capacity: { [resource]: '1' } } } } as const;
      return cluster.settle(cluster.api.patch(Node, { namespace: '', name }, patch, { subresource: 'status' }));
    };

    it('get a claim from the scheduler once a class serves the resource, and free the device for the next pod', async () => {
      await publish('node-2', [{ name: 'gpu-0' }]);
      await requesting('a');
      expect(await waits('a')).toContain(`2 Insufficient ${resource}`);
      await serve();
      const running = await runs('a');
      const [claim] = await claims();
      expect(running?.status.extendedResourceClaimStatus).toEqual({
        resourceClaimName: claim?.metadata.name,
        requestMappings: [{ containerName: 'main', resourceName: resource, requestName: 'container-0-request-0' }],
      });
      expect(claim?.status.allocation?.devices?.results).toMatchObject([{ pool: 'node-2', device: 'gpu-0' }]);

      await requesting('b', { 'deviceclass.resource.kubernetes.io/gpu': '1' });
      expect(await waits('b')).toContain('2 cannot allocate all claims');
      await remove('a');
      await runs('b');
      await cluster.waitForAll(ResourceClaim, (all) => all.length === 1);
    });

    it('need no claim on a node that has the resource allocatable', async () => {
      await serve();
      await requesting('a');
      expect(await waits('a')).toContain('2 cannot allocate all claims');
      await advertise('node-1');
      expect((await runs('a'))?.status.extendedResourceClaimStatus).toBeUndefined();
      expect(await claims()).toEqual([]);
    });

    it('lose the claim of a scheduler that crashed before the binding', async () => {
      await serve();
      await publish('node-2', [
        { name: 'fabric-0', bindingConditions: ['Attached'], bindingFailureConditions: ['Broken'] },
      ]);
      await requesting('a');
      await cluster.waitFor(Pod, { namespace, name: 'a' }, (found) => !!found?.status.extendedResourceClaimStatus);
      await cluster.crash('scheduler-1');
      await cluster.settle(cluster.api.delete(ResourceSlice, { namespace: '', name: 'node-2' }));
      await advertise('node-1');
      await cluster.start('scheduler-1');
      expect((await runs('a'))?.status.extendedResourceClaimStatus).toBeUndefined();
      expect(await claims()).toEqual([]);
    });
  });

  it('start when their device has come to the node, or try another one', async () => {
    const conditions = { bindingConditions: ['Attached'], bindingFailureConditions: ['Broken'], bindsToNode: true };
    await publish('node-1', [{ name: 'fabric-0', ...conditions }]);
    await pod('a');
    const tell = async (type: string) => {
      const [claim] = await cluster.waitForAll(ResourceClaim, (all) => all[0]?.status.allocation !== undefined);
      if (claim === undefined) throw new Error('no claim');
      const lastTransitionTime = claim.metadata.creationTimestamp;
      const condition = { type, status: 'True', reason: 'Told', message: 'by the driver', lastTransitionTime };
      const devices = [{ driver, pool: 'node-1', device: 'fabric-0', conditions: [condition] }];
      await cluster.settle(cluster.api.updateStatus(ResourceClaim, { ...claim, status: { ...claim.status, devices } }));
    };
    await tell('Broken');
    await cluster.waitForAll(ResourceClaim, (all) => all[0]?.status.allocation === undefined);
    await tell('Attached');
    await runs('a');
  });
});
