/** @needs nats-server */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { UserProject } from '../../../../../tools/pack/user-project.ts';
import { newController } from './new-controller.driver.ts';

jest.setTimeout(1_200_000);

const folder = mkdtempSync(join(tmpdir(), 'orrery-test-planted-'));
let project: UserProject;

beforeAll(async () => {
  await newController('website', folder, () => {}, true);
  project = new UserProject(folder);
  await project.install();
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const beforeSync = (code: string) => ['src/reconciler.ts', '    const labels =', `${code}\n$&`] as const;
const applyFails = (handler: string) =>
  ['src/reconciler.ts', /template },\n {4}}\)/, `$&.catch((error) => { ${handler} })`] as const;
const [ready, replicas, count] = [
  'websites.example.org/shop: Ready',
  'readyReplicas == 3',
  'website.count is answered',
];

it.each<[string, string, string, ...(readonly [file: string, old: string | RegExp, replacement: string])[]]>([
  [
    'throws on every update',
    'none website-operator-1',
    ready,
    beforeSync("if (spec.replicas > 1) throw new Error('bug');"),
  ],
  [
    'swallows a failed write',
    'api-error website-operator-1',
    replicas,
    applyFails('return { status: undefined };'),
    ['src/reconciler.ts', '    const ready =', 'if (!status) return;\n$&'],
    ['src/reconciler.ts', " prune: 'when-done',", ''],
  ],
  [
    'gives up at a conflict',
    'api-conflict website-operator-1',
    replicas,
    applyFails('throw error.status?.code === 409 ? new TerminalError(error.message) : error;'),
    ['src/reconciler.ts', '{ Reconciler,', '{ Reconciler, TerminalError,'],
  ],
  [
    'forgets its objects at a restart',
    'crash-loop website-operator-1',
    replicas,
    beforeSync(
      'if (metadata.generation === 1) this.known.add(metadata.uid); if (!this.known.has(metadata.uid)) return;',
    ),
    ['src/reconciler.ts', '  async sync', '  known = new Set<string>();\n$&'],
  ],
  [
    "trusts that its clock agrees with the API server's",
    'clock-skew website-operator-1',
    ready,
    beforeSync('if (now() - Date.parse(metadata.creationTimestamp) > 240_000) return;'),
    ['src/reconciler.ts', '{ apply,', '{ now, apply,'],
  ],
  [
    'creates an object in its finalizer',
    'none website-operator-1',
    'whose operator last failed with: configmaps "gone" is forbidden',
    [
      'src/service.ts',
      'async finalize(object: Kind) {',
      "async finalize(object: Kind, { api }: any) { await api.create(ConfigMap, { metadata: { namespace: object.metadata.namespace, name: 'gone' } });",
    ],
    ['src/service.ts', "'announcer', for: Kind", "$&, rights: [may('create', ConfigMap)]"],
    ['src/service.ts', 'import { defineOperator,', "import { ConfigMap } from 'orrery/api';\n$& may,"],
  ],
  [
    'acknowledges an event that it could not store',
    'disk-full website-ledger-1',
    count,
    ['src/ledger.ts', '.finish())', '$&.catch(() => undefined)'],
  ],
  [
    'keeps its events in memory',
    'kill website-ledger-1',
    count,
    ['src/ledger.ts', /await this.host.disk.writeFile\((`.*`),.*/, 'this.files.add($1);'],
    ['src/ledger.ts', 'await this.host.disk.list(uid)', "[...this.files].map((file) => file.replace(uid + '/', ''))"],
    ['src/ledger.ts', '  constructor(', '  files = new Set<string>();\n$&'],
  ],
  [
    'never retries an event',
    'disk-no-sync website-ledger-1',
    'has become a dead letter',
    ['src/ledger.ts', '  consumes:', '  delivery: { deliveriesMax: 1 },\n$&'],
  ],
])('the sweep finds a project that %s, in the cell %s', async (_, cell, probe, ...edits) => {
  const originals = edits.map(([file]) => [join(folder, file), readFileSync(join(folder, file), 'utf8')] as const);
  try {
    for (const [file, old, replacement] of edits) {
      const text = readFileSync(join(folder, file), 'utf8');
      expect(text).toMatch(old);
      writeFileSync(join(folder, file), text.replace(old, replacement));
    }
    const output = await project.run('npm', ['run', 'chaos']).catch((error: Error) => error.message);
    const [, reason] = new RegExp(`^${cell}: Failed.*\\n(.*)`, 'm').exec(output) ?? [undefined, output];
    expect([output.includes('\nFailed: '), reason]).toEqual([true, expect.stringContaining(probe)]);
  } finally {
    for (const [path, text] of originals) writeFileSync(path, text);
  }
});

it('the correct project passes with ten seeds in virtual time', async () => {
  await project.run('npm', ['run', 'build']);
  for (let seed = 1; seed <= 10; seed++)
    expect(await project.run('env', [`SEED=${seed}`, process.execPath, 'dist/chaos.js'])).toMatch(
      /^Passed: 34 of 34 cells/m,
    );
});

it('the correct project passes with processes', async () => {
  await project.run('npm', ['run', 'build']);
  const services = ['--service=dist/service.js', '--service=dist/ledger.js'];
  await project.run('orrery', [
    'up',
    '--processes',
    '--containers=simulated',
    '--port=0',
    `--owner=${process.pid}`,
    ...services,
  ]);
  try {
    const output = await project.run('orrery', ['chaos', 'sweep', '--all-faults', '--with=experiment.yaml']);
    expect(output).toContain('Passed: 34 of 34 cells');
  } finally {
    await project.run('orrery', ['down']);
  }
});
