import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { after, test } from 'node:test';
import { Session } from './session.mts';

const user = new Session();
after(() => user.close());
const at = (path) => join(user.directory, path);
const configMaps = '/api/v1/namespaces/default/configmaps';

await user.orrery('init');
await user.orrery(`up --kubernetes-version 1.36 --bus memory --containers simulated --port 0 --without dashboard --run-strict --owner ${process.pid}`);
await user.send('POST', configMaps, { metadata: { name: 'tides' }, data: { next: 'high' } });

test('the cluster of orrery init is healthy, and has its version', async () => {
  await user.orrery('status --check --all');
  assert.equal((await user.get('/version')).minor, '36');
});

test('a snapshot is replaced and restored, and the history has the change', async () => {
  await user.orrery('snapshot save calm');
  await user.orrery('snapshot save calm --force');
  await user.send('PATCH', `${configMaps}/tides`, { data: { next: 'low' } });
  await user.orrery('settle');
  assert.match(await user.orrery('why configmap/tides data.next'), /"high" → "low"/);
  await user.orrery('snapshot restore calm');
  assert.equal((await user.get(`${configMaps}/tides`)).data.next, 'high');
});

test('a backup is restored with its configuration', async () => {
  await user.orrery('backup saved');
  await user.orrery('restore saved --name again --same-config');
  assert.match(readFileSync(at('state/orrery/again/cluster.yaml'), 'utf8'), /dashboard/);
});

// Stored data: release 0.2.0 wrote this text, with the path of its command.
test('an executable of orrery kind starts the installed package', async () => {
  const command = resolve('node_modules/orrery/dist/apps/orrery/bin/orrery.js');
  const words = `as-kind '${at('.orrery-kind')}' --bus=memory --without=dashboard --`;
  writeFileSync(at('kind'), `#!/bin/sh\nexec '${process.execPath}' '${command}' ${words} "$@"\n`);
  assert.match(await user.run('/bin/sh', ['kind', 'version']), /^kind v/);
});
