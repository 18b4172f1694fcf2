/**
 * @needs linux, nats-server
 * @ordered
 */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { orreryScript, User } from '../support/command-user.ts';

const user = new User();
const squatter = createServer();
const address = /http:\/\/127\.0\.0\.1:\d+\/#token=[\w-]+/;
let greeting: string;
let takenPort: string;

beforeAll(async () => {
  await once(squatter.listen(0, '127.0.0.1'), 'listening');
  takenPort = String((squatter.address() as AddressInfo).port);
  greeting = await user.orrery('up', '--containers=simulated', '--bus=nats', '--port=0', '--dashboard-port', takenPort);
});
afterAll(async () => {
  squatter.close();
  await user.leave();
});

/** Signs in as a browser does with the address in `output`, and requests the cause of a Namespace. */
async function whyThrough(output: string) {
  const { origin, hash } = new URL(address.exec(output)?.[0] ?? '');
  const post = (name: string, input: object, cookie = '') =>
    fetch(`${origin}/api/${name}`, { method: 'POST', headers: { origin, cookie }, body: JSON.stringify(input) });
  const { headers } = await post('session', { token: hash.replace('#token=', '') });
  const input = { group: '', resource: 'namespaces', namespace: '', name: 'default', at: 'live' };
  expect((await fetch(`${origin}/assets/main.js`)).status).toBe(200);
  return (await post('history.why', input, headers.get('set-cookie')?.split(';')[0])).json();
}

const explained = { data: { steps: [{ kind: 'Namespace' }] } };

it('is printed by up, on a free port if its own is taken, and works once', async () => {
  expect(greeting).not.toContain(`:${takenPort}/`);
  expect(await whyThrough(greeting)).toMatchObject(explained);
  expect(await whyThrough(greeting)).toMatchObject({ problem: { reason: 'unauthenticated' } });
});

it('opens the browser with a fresh address', async () => {
  writeFileSync(join(user.home, 'browser'), '#!/bin/sh\necho "$1" > opened\n', { mode: 0o755 });
  const opened = await user.run('sh', '-c', 'mkfifo opened; BROWSER=./browser "$ORRERY" dashboard >&2; cat opened');
  expect(await whyThrough(opened)).toMatchObject(explained);
});

it("signs in as a kubeconfig's user, whose key orrery events does not print", async () => {
  const own = readFileSync(join(user.home, '.orrery/kubeconfig'), 'utf8');
  const jane = own
    .replace('  user:\n', '  user:\n    as: jane\n')
    .replace('context:\n', 'context:\n    namespace: team\n');
  writeFileSync(join(user.home, 'jane.yaml'), jane);
  const events = user.start(orreryScript, 'events', '-f');
  await events.prints(/following/);

  const printed = await user.orrery('dashboard', '--kubeconfig=jane.yaml');
  expect(printed).toContain('/?namespace=team#token=');
  const { problem } = (await whyThrough(printed.replace('?namespace=team', ''))) as { problem: object };
  expect(problem).toEqual({ reason: 'forbidden', message: expect.stringContaining('signed in as jane') });
  expect((await events.stop()).stdout).not.toMatch(/→ dashboard|BEGIN|#token/);
});

it('serves a recording until Ctrl-C, and rejects other files [long]', async () => {
  await user.orrery('recording', 'save', 'run.orrery');
  const serving = user.start(
    'env',
    'KUBECONFIG=.orrery/kubeconfig',
    orreryScript,
    'dashboard',
    'run.orrery',
    '--no-open',
  );
  expect(await whyThrough(await serving.prints(address))).toMatchObject(explained);
  expect((await serving.stop('SIGINT')).exitCode).toBe(0);

  await expect(user.orrery('dashboard', '.orrery/kubeconfig')).rejects.toThrow('is not an Orrery recording');
});

it('says how to start a dashboard that is stopped [long]', async () => {
  await user.orrery('stop', 'dashboard-1');
  await expect(user.orrery('dashboard')).rejects.toThrow('run orrery start dashboard-1');
});
