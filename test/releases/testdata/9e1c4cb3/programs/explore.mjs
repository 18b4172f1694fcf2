import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { manifestsYaml } from 'orrery/controller';
import { Session } from './session.mts';

/** Stored data: the two files as release 0.2.0 saved them in `orrery-findings`. */
const acceptedFindings = `
ConfigMap default/north is missing, after drift
`;
const savedPlan = String.raw`{
  "name": "delete-owned ConfigMap default/north in \"moor\"",
  "steps": [
    "moor"
  ],
  "chances": [
    {
      "fault": "delete-owned",
      "step": 0,
      "target": "ConfigMap default/north",
      "occurrence": 0
    }
  ]
}
`;

const user = new Session();
after(() => user.close());
const write = (name, text) => writeFileSync(join(user.directory, name), text);

// It creates its ConfigMap only once.
const binary = join(import.meta.dirname, 'buoy-operator.mjs');
writeFileSync(
  binary,
  `import { ConfigMap } from 'orrery/api';
import { defineKind, defineOperator, field, Reconciler, runOperator } from 'orrery/controller';
const Buoy = defineKind({ group: 'example.org', kind: 'Buoy', spec: { light: field.string() }, status: { moored: field.boolean() } });
class BuoyReconciler {
  async sync({ spec, status }, { apply, setStatus }) {
    if (!status?.moored) await apply(ConfigMap, { data: { light: spec.light } });
    setStatus({ moored: true });
  }
}
Reconciler({ name: 'buoys', for: Buoy, owns: [ConfigMap] })(BuoyReconciler);
export const operator = defineOperator({ name: 'buoys', reconcilers: [BuoyReconciler] });
if (process.argv.includes('run')) await runOperator(operator);
`,
);
const { operator } = await import(binary);
write('host.yaml', manifestsYaml(operator));
write('pod.yaml', manifestsYaml(operator, { image: 'buoys:1' }));
const north = { apiVersion: 'example.org/v1', kind: 'Buoy', metadata: { name: 'north' } };
const steps = [
  { name: 'moor', apply: { ...north, spec: { light: 'red' } } },
  { name: 'lift', delete: north },
];
write('steps.yaml', JSON.stringify({ nodes: 0, steps }));

const explore = (flags) =>
  user.orrery(`explore --steps steps.yaml --jobs 1 --requeue-wait 100ms --json ${flags} --`, process.execPath, binary, 'run');

test('an accepted finding passes a strict run', async () => {
  write('accepted.txt', `# known${acceptedFindings}`);
  const report = JSON.parse(await explore('--manifests host.yaml --only delete-owned --strict --accepted accepted.txt'));
  assert.equal(report.verdict, 'passed');
  assert.deepEqual(report.findings, []);
  assert.deepEqual(report.accepted.map(({ headline }) => headline), ['ConfigMap default/north is missing']);
});

test('a saved plan shows its finding again, with the operator in its pod', async () => {
  write('plan.json', savedPlan);
  await assert.rejects(explore('--deploy pod.yaml --run-mode plain --replay plan.json'), ({ code, stdout }) => {
    assert.equal(code, 1);
    assert.deepEqual(JSON.parse(stdout).findings.map(({ headline }) => headline), ['ConfigMap default/north is missing']);
    return true;
  });
});

// Stored data of release 0.3.0.
test('a saved plan with a situation after a generated update is replayed', async () => {
  const update = { after: 0, steps: [{ name: 'update Buoy', action: 'patch', objects: [{ ...north, spec: { light: 'green' } }] }] };
  const situation = { kind: 'resync', object: north };
  write('plan.json', JSON.stringify({ name: 'resync', steps: ['moor', 'update Buoy'], chances: [], update, situation }));
  assert.equal(JSON.parse(await explore('--manifests host.yaml --strict --replay plan.json')).verdict, 'passed');
});
