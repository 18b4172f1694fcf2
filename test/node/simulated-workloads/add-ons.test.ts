import { afterEach, describe, expect, it } from '@jest/globals';
import { Ingress, Node, PersistentVolume, PersistentVolumeClaim, Pod, Service, StorageClass } from '@orrery/api';
import type { TestCluster, TestClusterOptions } from '@orrery/testing';
import { balanced, ingress, keyFor } from '../../support/ingress.fixture.ts';
import { startQuietCluster } from '../../support/quiet-cluster.ts';
import { NodePods, startNode } from '../node-pods.fixture.ts';

let cluster: TestCluster;
afterEach(() => cluster?.close());

const addressOf = (object: Service | Ingress | undefined) => object?.status.loadBalancer?.ingress?.[0]?.ip;
const listeningCount = () => process.getActiveResourcesInfo().filter((name) => name === 'TCPServerWrap').length;

describe('a simulated cluster with addOns', () => {
  it('binds a large PVC without a class, and deletes its volume with it', async () => {
    cluster = await startNode({ addOns: true });
    await cluster.waitForAll(StorageClass, (classes) => classes.length > 0);
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '2Ti' } } };
    await cluster.settle(cluster.api.create(PersistentVolumeClaim, { metadata: keyFor('data'), spec }));
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
    const volumeMounts = [{ name: 'data', mountPath: '/data' }];
    await new NodePods(cluster).create('database', { volumeMounts }, { nodeName: undefined, volumes });
    await cluster.waitFor(Pod, keyFor('database'), (pod) => pod?.status.phase === 'Running');
    expect((await cluster.settle(cluster.api.list(PersistentVolume))).items).toHaveLength(1);
    await cluster.settle(cluster.api.delete(Pod, keyFor('database')));
    await cluster.settle(cluster.api.delete(PersistentVolumeClaim, keyFor('data')));
    await cluster.waitForAll(PersistentVolume, (left) => left.length === 0);
  });

  it('gives load balancers and Ingresses addresses, opens no port, and leaves nodes alone', async () => {
    const listening = listeningCount();
    cluster = await startNode({ addOns: true });
    await cluster.settle(cluster.api.create(Service, balanced('shop')));
    expect(addressOf(await cluster.waitFor(Service, keyFor('shop'), (found) => addressOf(found) !== undefined))).toBe(
      '10.243.1.1',
    );
    await cluster.settle(cluster.api.create(Ingress, ingress('shop')));
    expect(addressOf(await cluster.waitFor(Ingress, keyFor('shop'), (found) => addressOf(found) !== undefined))).toBe(
      '10.243.1.2',
    );
    expect(listeningCount()).toBeLessThanOrEqual(listening);
    expect((await cluster.settle(cluster.api.get(Node, keyFor('node-1', ''))))?.spec.providerID).toBeUndefined();
    await cluster.settle(cluster.api.delete(Service, keyFor('shop')));
    await cluster.waitFor(Service, keyFor('shop'), (found) => found === undefined);
  });
});

describe('the options of a test cluster', () => {
  const secrets = 'running_managed_controllers{name="simulated-secret-controller"';

  it.each<[TestClusterOptions, string[], boolean]>([
    [{}, [], false],
    [{ addOns: true }, ['cloud', 'ingress', 'volume'], true],
    [
      { addOns: true, volumeProvisioner: false, controllers: ['*', '-simulated-secret-controller'] },
      ['cloud', 'ingress'],
      false,
    ],
  ])('choose the add-ons: %j', async (options, services, hasPlaceholders) => {
    cluster = await startQuietCluster(options);
    expect(cluster.units.flatMap((unit) => /^(cloud|ingress|volume)/.exec(unit)?.[0] ?? [])).toEqual(services);
    expect(cluster.metrics('controller-manager-1').includes(secrets)).toBe(hasPlaceholders);
  });

  it('reject an unknown mode of simulatedBackends', async () => {
    const options = { simulatedBackends: 'strict' } as unknown as TestClusterOptions;
    await expect(startQuietCluster(options)).rejects.toThrow(
      'simulatedBackends must be one of auto, healthy, unreachable, not "strict"',
    );
  });
});
