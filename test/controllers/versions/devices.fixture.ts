import { DeviceClass, Pod, ResourceClaim, ResourceSlice, ServiceAccount } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';

export const driver = 'gpu.example.com';
export const requests = [{ name: 'gpu', exactly: { deviceClassName: 'gpu' } }];
export const named = (name: string) => ({ namespace: 'default', name });

/** Gives `node-1` one device, `gpu-0`. */
export async function publishDevice(cluster: TestCluster): Promise<void> {
  await cluster.waitFor(ServiceAccount, named('default'), (found) => found !== undefined);
  const selectors = [{ cel: { expression: `device.attributes["${driver}"].fast` } }];
  await cluster.settle(cluster.api.create(DeviceClass, { metadata: { name: 'gpu' }, spec: { selectors } }));
  const pool = { name: 'node-1', generation: 1, resourceSliceCount: 1 };
  const spec = { driver, nodeName: 'node-1', pool, devices: [{ name: 'gpu-0', attributes: { fast: { bool: true } } }] };
  await cluster.settle(cluster.api.create(ResourceSlice, { metadata: { name: 'node-1' }, spec }));
}

/** A pod, and a claim of the same name that it owns. */
export async function claimDevice(cluster: TestCluster, name: string, tolerations: object[] = []): Promise<void> {
  const spec = {
    containers: [{ name: 'main', image: 'web:1' }],
    resourceClaims: [{ name: 'gpu', resourceClaimName: name }],
  };
  const pod = await cluster.settle(cluster.api.create(Pod, { metadata: named(name), spec }));
  const metadata = {
    ...named(name),
    ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name, uid: pod.metadata.uid }],
  };
  const devices = { requests: requests.map((one) => ({ ...one, exactly: { ...one.exactly, tolerations } })) };
  await cluster.settle(cluster.api.create(ResourceClaim, { metadata, spec: { devices } }));
}
