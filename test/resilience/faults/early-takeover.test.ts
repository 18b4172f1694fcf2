import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { ConfigMap, Lease } from '@orrery/api/objects';
import { type ApiTransport, BusApiTransport, LeaderElection, RestApiClient } from '@orrery/client';
import { Life } from '@orrery/runtime';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../../support/quiet-cluster.ts';

const lease = { namespace: 'default', name: 'leader' };
let cluster: TestCluster;
/** The identity of each term so far. */
let terms: string[];
let lives: Life[];

beforeEach(async () => {
  cluster = await startQuietCluster({ services: ['storage', 'apiserver'] });
  [terms, lives] = [[], []];
});
afterEach(() => {
  for (const life of lives) life.end();
  return cluster.close();
});

/** A process that can be frozen and killed, on a link whose `delayOf` says how late each request is; `Infinity` loses it. */
async function candidate(identity: string, takesOverEarly = true) {
  const { bus, subjects, host } = await cluster.connect(`${identity}-${lives.length}`);
  const life = new Life(host.timers);
  lives.push(life);
  const link = { delayOf: (_method: string) => 0 };
  const direct = new BusApiTransport(bus, subjects.api('system:admin'), host.timers, 10_000);
  const transport: ApiTransport = {
    send: (request) =>
      life.ask(async () => {
        await host.timers.sleep(Math.min(link.delayOf(request.method), 3_600_000));
        return direct.send(request);
      }),
  };
  const api = new RestApiClient(transport, life.timers);
  const election = new LeaderElection(api, { ...host, timers: life.timers }, { lease, identity, takesOverEarly });
  election.start((signal) => {
    terms.push(identity);
    return new Promise((resolve) => signal.addEventListener('abort', () => resolve()));
  });
  await cluster.time.advance(100);
  return { life, link, election, api: api.guardedBy(election) };
}

async function pair() {
  const both = [await candidate('first'), await candidate('second')] as const;
  await cluster.time.advance('10s');
  expect(terms).toEqual(['first']);
  return both;
}

const stored = () => cluster.settle(cluster.api.get(Lease, lease));

it.each([0, 300, 600, 900])('a standby takes over within three seconds of a freeze, %i ms later', async (ms) => {
  const [first] = await pair();
  await cluster.time.advance(ms);
  first.life.pause();
  await cluster.time.advance(2_900);
  expect(terms).toEqual(['first', 'second']);
  expect((await stored())?.spec).toMatchObject({
    holderIdentity: 'second',
    leaseDurationSeconds: 15,
    leaseTransitions: 1,
  });

  expect(first.election.isOverdue).toBe(true);
  first.life.resume();
  await cluster.time.advance('20s');
  expect([terms, first.election.leading]).toEqual([['first', 'second'], false]);
});

it('a write that left the leader before its takeover and arrives afterwards is not stored', async () => {
  const [first] = await pair();
  first.link.delayOf = () => 4_000;
  const key = { namespace: 'default', name: 'late' };
  const outcome = first.api.create(ConfigMap, { metadata: key }).catch(({ name }) => name);
  await cluster.time.advance('15s');
  expect([terms, await outcome]).toEqual([['first', 'second'], 'AbortedError']);
  expect(await cluster.api.get(ConfigMap, key)).toBeUndefined();
});

it('a crash-looping leader does not take its Lease back', async () => {
  let [{ life }] = await pair();
  for (let restart = 0; restart < 20; restart++) {
    life.end();
    ({ life } = await candidate('first'));
    await cluster.time.advance(400);
    if (restart === 5) expect(terms).toEqual(['first', 'second']);
  }
  expect(terms).toEqual(['first', 'second']);
});

it('a restarted leader whose standby is gone leads again, and renews less often', async () => {
  for (const { life } of await pair()) life.end();
  await candidate('first');
  await cluster.time.advance('4s');
  expect(terms).toEqual(['first', 'first']);
  expect((await stored())?.metadata.annotations).toMatchObject({ 'orrery.dev/renew-interval': '2000' });
});

it.each<[string, (method: string) => number]>([
  ['all requests are slow', () => 2_000],
  ['all writes are slow', (method) => (method === 'GET' ? 0 : 3_500)],
])('the leader stays while %s', async (_, delayOf) => {
  for (const { link } of await pair()) link.delayOf = delayOf;
  await cluster.time.advance('2m');
  expect(terms).toEqual(['first']);
});

it('the leader stays after an outage of the API, and after one lost renewal', async () => {
  const both = await pair();
  const end = cluster.time.now() + 6_000;
  for (const { link } of both) link.delayOf = () => Math.max(0, end - cluster.time.now());
  await cluster.time.advance('10s');
  const delays = [Number.POSITIVE_INFINITY];
  both[0].link.delayOf = () => delays.pop() ?? 0;
  await cluster.time.advance('30s');
  expect([terms, delays]).toEqual([['first'], []]);
});

it('a holder that does not allow it keeps its whole Lease', async () => {
  const { life } = await candidate('first', false);
  await candidate('second');
  await cluster.time.advance('10s');
  life.end();
  await cluster.time.advance('12s');
  expect(terms).toEqual(['first']);
  await cluster.time.advance('9s');
  expect(terms).toEqual(['first', 'second']);
});

it("so does one that is not fenced, although it has copied a fenced holder's annotations, as client-go does", async () => {
  const [first] = await pair();
  first.life.end();
  const body = { spec: { holderIdentity: 'upstream', renewTime: '2031-01-01T00:00:00.000000Z' } };
  await cluster.api.patch(Lease, lease, { type: 'merge', body });
  await cluster.time.advance('14s');
  expect(terms).toEqual(['first']);
  await cluster.time.advance('6s');
  expect(terms).toEqual(['first', 'second']);
});

it('a leader whose Lease is deleted creates it again, and its writes go on', async () => {
  const { api } = await candidate('first');
  await cluster.api.delete(Lease, lease);
  await cluster.settle(api.create(ConfigMap, { metadata: { namespace: 'default', name: 'after' } }));
  expect([terms, (await stored())?.spec.holderIdentity]).toEqual([['first'], 'first']);
});
