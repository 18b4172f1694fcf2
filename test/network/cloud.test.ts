import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Event, Node, type NodeSpec, Service } from '@orrery/api';
import { startCluster, type TestCluster } from '@orrery/testing';
import { balanced, keyFor, waysIn } from '../support/ingress.fixture.ts';

const unit = 'cloud-controller-manager-1';
let cluster: TestCluster;

const told = (message: string) =>
  cluster.waitForAll(Event, (events) => events.some((event) => event.message?.includes(message)));
const create = (name: string, spec?: object) => cluster.settle(cluster.api.create(Service, balanced(name, spec)));
const ipOf = (service: Service | undefined) => service?.status.loadBalancer?.ingress?.[0]?.ip;
const addressOf = async (name: string) =>
  ipOf(await cluster.waitFor(Service, keyFor(name), (found) => ipOf(found) !== undefined));
const readiness = (status: string) => ({ conditions: [{ type: 'Ready', status }] });
const register = (name: string, ready: string, spec: NodeSpec = {}) =>
  cluster.settle(cluster.api.create(Node, { metadata: { name }, spec, status: readiness(ready) }));

describe('the machine as a cloud [ordered]', () => {
  beforeAll(async () => {
    cluster = await startCluster(waysIn());
  });
  afterAll(() => cluster.close());

  it('gives each address once, also after a crash, and none to another class', async () => {
    await create('classy', { loadBalancerClass: 'example.com/other' });
    await create('a');
    await addressOf('a');
    await cluster.crash(unit);
    for (const name of ['b', 'c']) await create(name);
    await cluster.start(unit);
    expect([await addressOf('a'), await addressOf('b'), await addressOf('c')]).toEqual([
      '10.243.1.1',
      '10.243.1.2',
      '10.243.1.3',
    ]);
  });

  it('hands an address on when its Service changes its type', async () => {
    await create('heir', { loadBalancerIP: '10.243.1.1' });
    await told('loadBalancerIP 10.243.1.1 is taken');
    await cluster.settle(
      cluster.api.patch(Service, keyFor('a'), { type: 'merge', body: { spec: { type: 'ClusterIP' } } }),
    );
    expect(await addressOf('heir')).toBe('10.243.1.1');
    await cluster.waitFor(Service, keyFor('a'), (found) => !found?.metadata.finalizers && !ipOf(found));
  });

  it('names its nodes, deletes its former ones, and leaves others alone', async () => {
    await register('joined', 'Unknown');
    await register('node-1', 'Unknown');
    await register('node-2', 'Unknown', { providerID: 'orrery://node-2' });
    await cluster.time.advance('10s');
    const { items } = await cluster.settle(cluster.api.list(Node));
    expect(items.map(({ spec }) => spec.providerID)).toEqual([undefined, 'orrery://node-1']);
  });
});

describe('a cloud behind HTTP [ordered]', () => {
  const key = keyFor('rented', '');
  /** By method and path. */
  const [answers, asked] = [new Map<string, unknown>(), new Map<string, string>()];
  const server = createServer(async (request, response) => {
    const call = `${request.method} ${request.url}`;
    asked.set(call, await text(request));
    response.writeHead(answers.has(call) ? 200 : 503).end(JSON.stringify(answers.get(call) ?? 'busy'));
  });
  beforeAll(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    cluster = await startCluster(waysIn({ url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/` }));
  });
  afterAll(async () => {
    await cluster.close();
    server.close();
  });

  it('leaves a node tainted until it has described it', async () => {
    const taints = [{ key: 'node.cloudprovider.kubernetes.io/uninitialized', effect: 'NoSchedule' }];
    await register(key.name, 'True', { taints, podCIDR: '10.244.1.0/24', podCIDRs: ['10.244.1.0/24'] });
    await told('the cloud answers GET /instances/rented with 503: "busy"');
    const addresses = [{ type: 'ExternalIP', address: '192.0.2.1' }];
    answers.set('GET /instances/rented', { providerID: 'mine://1', zone: 'east', addresses });
    expect(
      await cluster.waitFor(Node, key, (node) => !JSON.stringify(node?.spec).includes('uninitialized')),
    ).toMatchObject({
      metadata: { labels: { 'topology.kubernetes.io/zone': 'east' } },
      spec: { providerID: 'mine://1' },
      status: { addresses },
    });
  });

  it('gets the routes of pods', async () => {
    answers.set('PUT /routes', {});
    await cluster.waitFor(Node, key, (node) => node?.status.conditions?.at(-1)?.reason === 'RouteCreated');
    expect(JSON.parse(asked.get('PUT /routes') ?? '')).toMatchObject({
      routes: [{ cidr: '10.244.1.0/24', node: { name: 'rented' } }],
    });
  });

  it('is asked for a load balancer until its answer is right, and then no more', async () => {
    const call = 'PUT /load-balancers/default/web';
    await create('web');
    for (const [answer, message] of [
      [7, 'no JSON object'],
      [{}, '"ingress" must be a list'],
      [{ ingress: [{ ip: 'x' }] }, 'valid IP address'],
    ]) {
      answers.set(call, answer);
      await told(String(message));
    }
    answers.set(call, { ingress: [{ ip: '192.0.2.9' }] });
    expect(await addressOf('web')).toBe('192.0.2.9');
    expect(JSON.parse(asked.get(call) ?? '')).toMatchObject({
      spec: { ports: [{ port: 80 }] },
      nodes: [{ name: 'rented' }],
    });
    asked.clear();
    await cluster.time.advance('20s');
    expect(asked.has(call)).toBe(false);
  });

  it('holds a Service until its load balancer is gone', async () => {
    await cluster.settle(cluster.api.delete(Service, keyFor('web')));
    await told('failed to delete load balancer');
    expect(await addressOf('web')).toBe('192.0.2.9');
    answers.set('DELETE /load-balancers/default/web', {});
    await cluster.waitFor(Service, keyFor('web'), (found) => found === undefined);
  });

  it('has the node of a stopped instance tainted, and that of a gone one deleted', async () => {
    answers.set('GET /instances/rented', { state: 'stopped' });
    await cluster.settle(
      cluster.api.patch(
        Node,
        key,
        { type: 'merge', body: { status: readiness('Unknown') } },
        { subresource: 'status' },
      ),
    );
    await cluster.waitFor(Node, key, (node) =>
      JSON.stringify(node?.spec).includes('cloudprovider.kubernetes.io/shutdown'),
    );
    answers.set('GET /instances/rented', { state: 'gone' });
    await cluster.waitFor(Node, key, (node) => node === undefined);
  });
});
