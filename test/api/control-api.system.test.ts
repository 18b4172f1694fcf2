import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { ClusterRole, ClusterRoleBinding, ConfigMap, codeOf, Deployment, ServiceAccount } from '@orrery/api/objects';
import { type ControlKind, controlKinds } from '@orrery/api/simulation';
import { type ClusterAccess, HttpApiClient, readKubeconfig } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { startCluster, type TestCluster } from '@orrery/testing';

jest.setTimeout(120_000);

const base = '/apis/control.orrery.dev/v1';
const key = (name: string) => ({ namespace: 'default', name });
let cluster: TestCluster;
let admin: ClusterAccess;
const clients: HttpApiClient[] = [];
let operator: HttpApiClient;
let bystander: HttpApiClient;

/** Over HTTPS, with a token that lasts ten minutes. */
async function clientOf(name: string): Promise<HttpApiClient> {
  await cluster.api.create(ServiceAccount, { metadata: key(name) });
  await cluster.api.create(ClusterRoleBinding, {
    metadata: { name },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'everything-but-control' },
    subjects: [{ kind: 'ServiceAccount', ...key(name) }],
  });
  const request = { spec: { expirationSeconds: 600 } };
  const { status } = await cluster.api.createSubresource<ServiceAccount, { status: { token: string } }>(
    ServiceAccount,
    key(name),
    'token',
    request,
  );
  const access = { server: admin.server, certificateAuthority: admin.certificateAuthority, bearerToken: status.token };
  clients.push(new HttpApiClient(access, new SystemTimers(), { attemptsMax: 1 }));
  return clients.at(-1) as HttpApiClient;
}

beforeAll(async () => {
  cluster = await startCluster({ time: 'real', https: true });
  admin = readKubeconfig(cluster.kubeconfig ?? '');
  const rules = [{ verbs: ['*'], apiGroups: ['', 'apps'], resources: ['*'] }];
  await cluster.api.create(ClusterRole, { metadata: { name: 'everything-but-control' }, rules });
  [operator, bystander] = [await clientOf('operator'), await clientOf('bystander')];
  await cluster.api.create(ConfigMap, { metadata: key('shared') });
});
afterAll(async () => {
  for (const client of clients) client.close();
  await cluster.close();
});

const post = (resource: string, spec: object, name?: string) =>
  cluster.raw.post(`${base}/${resource}`, { metadata: { name }, spec });
const clock = async () => (await cluster.raw.get(`${base}/clocks/cluster`)).body;
const pause = (paused: boolean) =>
  cluster.raw.request(
    'PATCH',
    `${base}/clocks/cluster`,
    { spec: { paused } },
    { contentType: 'application/merge-patch+json' },
  );

describe('the control API', () => {
  const requests = Object.entries<ControlKind>(controlKinds).flatMap(([resource, { verbs }]) =>
    verbs.map((verb) => [verb, resource]),
  );

  it.each(requests)('denies %s of %s to a user without the permission', async (verb, resource) => {
    const method = { create: 'POST', update: 'PUT', patch: 'PATCH', delete: 'DELETE' }[verb] ?? 'GET';
    const path = `${base}/${resource}${verb === 'list' || verb === 'create' ? '' : '/cluster'}`;
    const { status, body } = await cluster.raw.request(
      method,
      path,
      {},
      { user: 'system:serviceaccount:default:operator' },
    );
    expect([status, body.message]).toEqual([403, expect.stringContaining(`cannot ${verb} resource "${resource}"`)]);
  });

  it('rejects bad input with the cause, and leaves the clock as it is', async () => {
    await pause(true);
    const before = await clock();
    const cases: [string, object, RegExp][] = [
      ['advances', { duration: '-1h' }, /from 0s to 8784h, .* not "-1h"/],
      ['advances', { duration: '9000h' }, /from 0s to 8784h/],
      ['advances', { duration: '1w' }, /such as 90s/],
      ['advances', { duration: 5 }, /spec.duration must be a string/],
      ['advances', { time: '1h' }, /no field "spec.time"; it has duration/],
      ['advances', {}, /needs spec.duration/],
      ['advances?dryRun=All', { duration: '1h' }, /does not support dryRun/],
      ['diagnoses', { namespace: 'absent' }, /there is no namespace "absent"/],
      ['restores', { snapshot: 'absent' }, /"absent" not found/],
      ['restores', { snapshot: '../pki/ca' }, /a snapshot's name has/],
      ['serviceaddresses', { service: 'kubernetes' }, /simulated pods accept no connections/],
      ['faults', { kind: 'cut', user: 'ada' }, /API clients take api-error, .* not cut/],
      ['faults', { kind: 'api-lost', service: 'scheduler' }, /needs user or userAgent/],
      ['faults', { kind: 'cut', service: 'absent' }, /there is no service "absent"/],
    ];
    for (const [resource, spec, message] of cases)
      expect((await post(resource, spec, 'bad')).body.message).toMatch(message);
    expect((await cluster.raw.get(`${base}/faults`)).body.items).toEqual([]);
    expect(await clock()).toEqual(before);
    await pause(false);
  });

  it('advances a paused clock exactly, without expiring a token or ending a watch', async () => {
    await pause(true);
    const before = Date.parse((await clock()).status.now);
    const events = await watchOf(operator, { timeoutSeconds: 120 });
    expect(Date.parse((await post('advances', { duration: '15m' })).body.status.now) - before).toBe(15 * 60_000);
    const { metadata } = await operator.create(ConfigMap, { metadata: key('later') });
    expect(Date.parse(metadata.creationTimestamp) - before).toBe(15 * 60_000);
    expect((await events.next()).value.object.metadata.name).toBe('later');
    await events.return?.();
    await pause(false);
  });

  it('settles when a rollout is complete, and names who keeps a cluster busy', async () => {
    const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'web', image: 'web' }] } };
    await operator.create(Deployment, {
      metadata: key('web'),
      spec: { replicas: 5, selector: { matchLabels: { app: 'web' } }, template },
    });
    expect((await post('settles', { quietPeriod: '50ms' })).status).toBe(201);
    expect((await operator.get(Deployment, key('web')))?.status.readyReplicas).toBe(5);

    // No timer may send a later request.
    await pause(true);
    await post('settles', { quietPeriod: '50ms' });
    await post('faults', { kind: 'api-late', user: '*:operator', delay: '1h', duration: '1h' }, 'slow');
    const pending = operator.get(ConfigMap, key('shared'));
    const { body } = await post('settles', { quietPeriod: '300ms', timeout: '0s' });
    expect(body.message).toMatch(
      /not settled within 0s; the last request was get configmaps.default.shared by .*:operator/,
    );
    await cluster.raw.request('DELETE', `${base}/faults/slow`);
    await pending;
    await pause(false);
  });

  it('saves, lists, restores and deletes snapshots, and an open watch gets the difference', async () => {
    expect((await post('snapshots', {}, 'base')).status).toBe(201);
    expect((await post('snapshots', {}, 'base')).status).toBe(409);
    await operator.create(ConfigMap, { metadata: key('extra') });
    const events = await watchOf(operator);
    await post('faults', { kind: 'api-error', user: 'nobody' }, 'left-over');
    expect((await post('restores', { snapshot: 'base' })).status).toBe(201);
    expect((await events.next()).value).toMatchObject({ type: 'DELETED', object: { metadata: { name: 'extra' } } });
    await events.return?.();
    expect((await cluster.raw.get(`${base}/faults`)).body.items).toEqual([]);
    expect((await cluster.raw.get(`${base}/snapshots`)).body.items).toMatchObject([
      { metadata: { name: 'base' }, status: { nodes: 1 } },
    ]);
    await cluster.raw.request('DELETE', `${base}/snapshots/base`);
    expect((await cluster.raw.get(`${base}/snapshots/base`)).status).toBe(404);
  });
});

async function watchOf(client: HttpApiClient, options: object = {}) {
  const { resourceVersion } = (await client.list(ConfigMap, { namespace: 'default' })).metadata;
  return (
    await client.watch(ConfigMap, {
      namespace: 'default',
      resourceVersion,
      signal: new AbortController().signal,
      ...options,
    })
  )[Symbol.asyncIterator]();
}

describe('a fault for one HTTPS client', () => {
  let writes = 0;
  const write = (client: HttpApiClient) =>
    client.patch(ConfigMap, key('shared'), { type: 'merge', body: { data: { n: `${++writes}` } } });
  const stored = async () => Number((await cluster.api.get(ConfigMap, key('shared')))?.data?.n);
  const inject = async (kind: string, more: object = {}) =>
    expect((await post('faults', { kind, user: '*:operator', duration: '1h', ...more }, 'one')).body.status.phase).toBe(
      'Active',
    );
  const end = async () => (await cluster.raw.request('DELETE', `${base}/faults/one`)).body.status.strikes;
  afterEach(() => cluster.raw.request('DELETE', `${base}/faults/one`));

  it.each([
    ['api-error', 500],
    ['api-conflict', 409],
    ['api-throttle', 429],
  ])('%s rejects its writes with %i until it ends', async (kind, code) => {
    await inject(kind, { resource: 'configmaps' });
    await write(bystander);
    expect(await write(operator).catch(codeOf)).toBe(code);
    expect(await stored()).toBe(writes - 1);
    await operator.list(Deployment);
    expect((await cluster.raw.get(`${base}/faults/one`)).body.status.strikes).toBe(1);
    expect(await end()).toBe(1);
    await write(operator);
  });

  it('api-lost carries a write out and loses its response', async () => {
    await inject('api-lost');
    await expect(write(operator)).rejects.toMatchObject({ name: 'ApiUnreachableError', carriedOut: 'unknown' });
    expect(await stored()).toBe(writes);
    await end();
    await write(operator);
  });

  it('stale-list shows the state from when it began', async () => {
    const listed = async (client: HttpApiClient) =>
      Number(
        (await client.list(ConfigMap, { namespace: 'default', fieldSelector: 'metadata.name=shared' })).items[0]?.data
          ?.n,
      );
    await write(bystander);
    await inject('stale-list');
    await write(bystander);
    expect([await listed(operator), await listed(bystander)]).toEqual([writes - 1, writes]);
    await end();
    expect(await listed(operator)).toBe(writes);
  });

  it('watch-lag holds the events of an open watch back, and releases them in order when it ends', async () => {
    const [lagging, prompt] = [await watchOf(operator), await watchOf(bystander)];
    await inject('watch-lag', { delay: '1h' });
    let hasArrived = false;
    const first = lagging.next().finally(() => (hasArrived = true));
    for (let round = 0; round < 2; round++) {
      await write(bystander);
      await prompt.next();
    }
    expect(hasArrived).toBe(false);
    await end();
    const values = [await first, await lagging.next()].map(({ value }) => Number(value.object.data.n));
    expect(values).toEqual([writes - 1, writes]);
    for (const watch of [lagging, prompt]) await watch.return?.();
  });

  it.each([
    ['watch-break', 'ended'],
    ['watch-expire', 410],
  ])('%s ends an open watch at its next event', async (kind, outcome) => {
    const events = await watchOf(operator);
    await inject(kind);
    await write(bystander);
    expect(
      await events.next().then(({ done, value }) => (done ? 'ended' : (value.object as { code?: number }).code)),
    ).toBe(outcome);
    await end();
    const again = await watchOf(operator);
    await write(bystander);
    expect((await again.next()).value.type).toBe('MODIFIED');
    await again.return?.();
  });
});
