import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { manifestsYaml } from 'orrery/controller';
import { operator } from './services/beacons.mjs';
import { Session } from './session.mts';

const user = new Session();
after(() => user.close());
const write = (name, text) => writeFileSync(join(user.directory, name), text);
const south = { apiVersion: 'example.org/v1', kind: 'Beacon', metadata: { name: 'south' } };
write('host.yaml', manifestsYaml(operator));
write('steps.yaml', JSON.stringify({ nodes: 0, steps: [{ name: 'light', apply: { ...south, spec: { colour: 'red' } } }] }));

async function explore(flags) {
  const line = `explore --manifests host.yaml --steps steps.yaml --jobs 1 --requeue-wait 100ms --json ${flags} --`;
  return JSON.parse(await user.orrery(line, process.execPath, join(import.meta.dirname, 'services/beacons.mjs'), 'run'));
}

test('the core plan has a generated update', async () => {
  const { verdict, core } = await explore('--require-core --only field');
  assert.deepEqual([verdict, core.gaps, core.updates], ['passed', [], { Beacon: ['spec.colour'] }]);
});

test('a plan with a situation after a generated update is replayed', async () => {
  const update = { after: 0, steps: [{ name: 'update Beacon', action: 'patch', objects: [{ ...south, spec: { colour: 'green' } }] }] };
  const situation = { kind: 'resync', object: south };
  write('plan.json', JSON.stringify({ name: 'resync', steps: ['light', 'update Beacon'], chances: [], update, situation }));
  assert.equal((await explore('--strict --replay plan.json')).verdict, 'passed');
});
