import { once } from 'node:events';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ClusterRoleBinding } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import * as fc from 'fast-check';
import { WebSocket } from 'ws';

type Headers = Record<string, string>;

let cluster: TestCluster;
let origin: string;
beforeAll(async () => {
  cluster = await startCluster({ time: 'virtual' });
  ({ origin } = await cluster.dashboard());
});
afterAll(() => cluster.close());

async function send(path: string, body: unknown, headers: Headers) {
  const outgoing = request(origin, { path, method: body === undefined ? 'GET' : 'POST', headers });
  const [response] = await once(outgoing.end(typeof body === 'string' ? body : JSON.stringify(body)), 'response');
  const content = await text(response);
  const isJson = response.headers['content-type'] === 'application/json';
  return { status: response.statusCode, headers: response.headers, body: isJson ? JSON.parse(content) : content };
}

async function newToken(user?: string): Promise<string> {
  return new URL((await cluster.dashboard({ user })).url).hash.replace('#token=', '');
}

async function signIn(user?: string): Promise<Headers> {
  const { headers } = await send('/api/session', { token: await newToken(user) }, { origin });
  return { origin, cookie: headers['set-cookie'][0].split(';')[0] };
}

function connect(headers: Headers): Promise<WebSocket> {
  const socket = new WebSocket(`${origin.replace('http', 'ws')}/api/live`, { headers });
  return once(socket, 'open').then(() => socket);
}

const diff = { from: 'start', at: 'live', all: false };

it("turns a token into a cookie of this port's own, once", async () => {
  const token = await newToken();
  const first = await send('/api/session', { token }, { origin });
  const second = await send('/api/session', { token }, { origin });

  const cookie = `^orrery-session-${new URL(origin).port}=[\\w-]{32}; Path=/api; HttpOnly; SameSite=Strict$`;
  expect(first.headers['set-cookie']).toEqual([expect.stringMatching(cookie)]);
  expect(second.headers['set-cookie']).toBeUndefined();
  expect(second.body).toMatchObject({ isSignedIn: false, problem: { reason: 'unauthenticated' } });
});

it('rejects calls and WebSockets without a session, also after signing out', async () => {
  const signedOut = await signIn();
  const closed = once(await connect(signedOut), 'close');
  await send('/api/sign-out', {}, signedOut);
  await closed;

  for (const headers of [{ origin }, signedOut]) {
    expect((await send('/api/history.diff', diff, headers)).status).toBe(401);
    await expect(connect(headers)).rejects.toThrow('401');
  }
});

it('rejects another Host or Origin despite a session', async () => {
  const session = await signIn();
  const { cookie = '' } = session;
  const host = `dashboard.example:${new URL(origin).port}`;
  const foreign: Headers[] = [
    {},
    { origin: 'null' },
    { origin: 'http://127.0.0.1:1' },
    { host, origin: `http://${host}` },
  ];

  expect((await send('/api/history.diff', diff, session)).body.data).toBeDefined();
  expect((await send('/', undefined, { host })).status).toBe(403);
  for (const headers of foreign) {
    expect((await send('/api/history.diff', diff, { cookie, ...headers })).status).toBe(403);
    await expect(connect({ cookie, ...headers })).rejects.toThrow('403');
  }
});

it('serves the page with a strict policy, and no other files', async () => {
  const policy = (await send('/objects/pods', undefined, {})).headers['content-security-policy'];

  expect(policy).toMatch(/^default-src 'none'; script-src 'self'; .*connect-src 'self';.*frame-ancestors 'none'/);
  expect(policy).not.toContain('unsafe');
  expect((await send('/assets/../index.js', undefined, {})).status).toBe(404);
});

it('accepts no bearer token unless its settings do', async () => {
  const { body } = await send('/api/session', { bearerToken: 'any' }, { origin });
  expect(body).toMatchObject({ isSignedIn: false, problem: { reason: 'unsupported' } });
});

it('gives history only to administrators, and takes it away with their binding', async () => {
  const denied = { problem: { reason: 'forbidden', message: expect.stringContaining('signed in as jane') } };
  expect((await send('/api/history.diff', diff, await signIn('jane'))).body).toEqual(denied);

  const group = 'rbac.authorization.k8s.io';
  await cluster.api.create(ClusterRoleBinding, {
    metadata: { name: 'jane' },
    roleRef: { apiGroup: group, kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ apiGroup: group, kind: 'User', name: 'jane' }],
  });
  const session = await signIn('jane');
  expect((await send('/api/history.diff', diff, session)).body.data).toBeDefined();

  const closed = once(await connect(session), 'close');
  await cluster.api.delete(ClusterRoleBinding, { namespace: '', name: 'jane' });
  await closed;
  expect((await send('/api/history.diff', diff, session)).body).toEqual(denied);
});

it('responds to any input with a result or a clear problem', async () => {
  const session = await signIn();
  const value = fc.oneof(fc.jsonValue({ maxDepth: 1 }), fc.nat(), fc.string());
  const keys = ['revision', 'when', 'from', 'to', 'steps', 'group', 'resource', 'namespace', 'name', 'field', 'at'];
  const input = fc.record({
    ...Object.fromEntries(keys.map((key) => [key, value])),
    all: fc.boolean(),
    isBack: fc.boolean(),
  });
  const name = fc.constantFrom(
    'history.time',
    'history.resolve',
    'history.step',
    'history.diff',
    'history.why',
    'history.fields',
    'diagnosis.objectAt',
    'diagnosis.problemsAt',
    'objects.graphAt',
    'constructor',
  );
  await fc.assert(
    fc.property(name, fc.oneof(input, fc.string()), async (name, input) => {
      const { body } = await send(`/api/${name}`, input, session);
      expect(body.problem?.reason).not.toBe('internal');
    }),
    { seed: 31, numRuns: 150 },
  );

  const socket = await connect(session);
  socket.send('{"type":');
  expect((await once(socket, 'close'))[0]).toBe(1008);
});
