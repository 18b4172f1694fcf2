/** @needs nats-server */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Session, until } from './session.mts';

const user = new Session();
after(() => user.close());
const services = ['quay', 'customs'].map((name) => `--service=${join(import.meta.dirname, `services/${name}.mjs`)}`);
const without = 'dashboard,recorder,log-collector,metrics-server';
await user.orrery(`up --processes --containers simulated --port 0 --without ${without} --owner ${process.pid}`, ...services);

const landings = '/apis/example.org/v1/namespaces/default/landings';
const hasLogged = (text) => until(async () => (await user.orrery('logs customs')).includes(text));

async function land(name, tons) {
  await until(() => user.send('POST', landings, { apiVersion: 'example.org/v1', kind: 'Landing', metadata: { name }, spec: { tons } }));
  await until(async () => (await user.get(`${landings}/${name}`)).status);
  return user.get(`${landings}/${name}`);
}

test('an event reaches its handler, and is listed', async () => {
  await land('salt', 11);
  await hasLogged('cleared 11 tons as number 1');
  assert.match(await user.orrery('events events.cargo'), /events\.cargo\.landed.*"tons":11/);
});

test('a request is answered, and the webhook is served', async () => {
  await land('weighed', 5);
  await until(async () => (await user.get(`${landings}/weighed`)).status.gross === 7);
  assert.equal((await user.get(`${landings}/weighed`)).metadata.labels.quay, 'east');
});

test('an event that keeps failing becomes a dead letter', async () => {
  await land('lead', 99);
  await until(async () => /customs-dead.*"tons":99/.test(await user.orrery('events events.customs-dead')));
});

test('an event waits for a stopped consumer', async () => {
  await user.orrery('stop customs-1');
  await land('tea', 12);
  await user.orrery('start customs-1');
  await hasLogged('cleared 12 tons');
});

test("a sweep strikes the user's service", async () => {
  await user.orrery('chaos sweep customs --duration 1s --report sweep.html');
  assert.match(readFileSync(join(user.directory, 'sweep.html'), 'utf8'), /customs/);
});
