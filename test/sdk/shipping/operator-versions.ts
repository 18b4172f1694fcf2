import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '../../../tools/bench/cluster/child-process.ts';

export const operatorName = 'backup-plan-operator';
export type Version = 1 | 2;

/**
 * Compiles two versions of the scaffold `backup-plan` into `dist-1` and `dist-2`. The first adds a finalizer, an annotation and a second child. The second
 * has another class and name, drops the annotation and that child, and serves a new API version, through a conversion webhook with `converts`.
 */
export async function buildVersions(project: string, converts: boolean): Promise<void> {
  const finalizes: Edit = ['reconciler.ts', '  async sync(', '  finalize() {}\n\n  async sync('];
  await build(project, 1, [
    finalizes,
    [
      'reconciler.ts',
      'await apply(Deployment, {',
      "await apply(Deployment, {\n metadata: { annotations: { since: '1' } },",
    ],
    [
      'reconciler.ts',
      '    const ready',
      "await apply(Deployment, { metadata: { name: metadata.name + '-spare' }, spec: { replicas: 0, selector: { matchLabels: labels }, template } });\n    const ready",
    ],
  ]);
  const count = converts ? 'copies' : 'replicas';
  const conversion = `@Conversion(BackupPlan.versions.v2, BackupPlan)
class Copies {
  toStored({ spec }: ObjectOf<typeof BackupPlan.versions.v2>) { return { spec: { image: spec.image, replicas: spec.copies } }; }
  fromStored({ spec }: BackupPlan) { return { spec: { image: spec.image, copies: spec.replicas } }; }
}`;
  const converting: Edit[] = [
    [
      'main.ts',
      'const operator',
      `import { Conversion, type ObjectOf } from 'orrery/controller';\nimport { BackupPlan } from './kind.ts';\n${conversion}\nconst operator`,
    ],
    ['main.ts', 'reconcilers: [', 'webhooks: [Copies], reconcilers: ['],
  ];
  await build(project, 2, [
    finalizes,
    ['reconciler.ts', "name: 'backup-plan'", "name: 'plans', formerNames: ['backup-plan']"],
    ['reconciler.ts', 'BackupPlanReconciler', 'PlansReconciler'],
    ['main.ts', 'BackupPlanReconciler', 'PlansReconciler'],
    [
      'kind.ts',
      '  status:',
      `  versions: { v2: { spec: { image: field.string(), ${count}: field.integer().default(1) } } },\n  status:`,
    ],
    ...(converts ? converting : []),
  ]);
}

type Edit = readonly [file: string, text: string, replacement: string];

async function build(project: string, version: Version, edits: readonly Edit[]): Promise<void> {
  const source = `src-${version}`;
  for (const file of ['kind.ts', 'main.ts', 'reconciler.ts', 'settings.ts'])
    cpSync(join(project, 'src', file), join(project, source, file));
  for (const [file, text, replacement] of edits) {
    const path = join(project, source, file);
    const before = readFileSync(path, 'utf8');
    assert.ok(before.includes(text), `the scaffold's ${file} has no ${text}`);
    writeFileSync(path, before.replaceAll(text, replacement));
  }
  const compilerOptions = { rootDir: source, outDir: `dist-${version}`, skipLibCheck: true };
  const config = join(project, `tsconfig-${version}.json`);
  writeFileSync(config, JSON.stringify({ extends: './tsconfig.json', compilerOptions, include: [source] }));
  await runProgram(join(project, 'node_modules/.bin/tsc'), ['-p', config]);
}
