/** @needs nats-server */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ConfigMap } from '@orrery/api/objects';
import type { Service, ServiceContext } from '@orrery/service';
import { startCluster, type TestCluster } from '@orrery/testing';
import { greeterService } from './greeter.service.ts';

/** What the cluster has given the guest. */
let guest: ServiceContext;
/** Does nothing by itself, and may ask the greeter. */
const guestService: Service<undefined> = {
  name: 'guest',
  rights: ({ cluster }) => ({ publish: [`${cluster}.greeting`], subscribe: [] }),
  module: (_, context) => {
    guest = context;
    return { module: class GuestModule {} };
  },
};

describe('a service that is added by one line', () => {
  let cluster: TestCluster;

  // On a real broker, which lets each service do only what its description says.
  beforeAll(async () => {
    cluster = await startCluster({
      bus: 'nats',
      time: 'real',
      nodes: 2,
      services: ['storage', 'apiserver'],
      moreServices: [greeterService, guestService],
    });
  });
  afterAll(() => cluster.close());

  it('follows, reads and writes what its description names, and nothing else', async () => {
    const key = { namespace: 'default', name: 'mary' };
    await cluster.api.create(ConfigMap, { metadata: key });
    const greeted = await cluster.waitFor(ConfigMap, key, (configMap) => configMap?.data?.greeting !== undefined);
    expect(greeted?.data).toEqual({ greeting: '2 nodes greet mary', secrets: 'are out of reach' });
  });

  it('answers another service on the bus', async () => {
    const { bus, subjects } = guest;
    const answer = await bus.request(`${subjects.cluster}.greeting`, Buffer.from('anna'));
    expect(Buffer.from(answer).toString()).toBe('2 nodes greet anna');
  });

  it('is one of the units of the cluster, and can be stopped and started by itself', async () => {
    expect(cluster.units).toEqual(['storage-1', 'apiserver-1', 'greeter-1', 'guest-1']);
    await cluster.stop('greeter-1');
    const key = { namespace: 'default', name: 'john' };
    await cluster.api.create(ConfigMap, { metadata: key });
    await cluster.start('greeter-1');
    const greeted = await cluster.waitFor(ConfigMap, key, (configMap) => configMap?.data?.greeting !== undefined);
    expect(greeted?.data?.greeting).toBe('2 nodes greet john');
  });
});
