import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { newController } from './new-controller.driver.ts';
import { projectFiles } from './project-files.ts';
import { projectManifests } from './project-manifests.ts';
import { projectNames } from './project-names.ts';
import { projectSources } from './project-sources.ts';

const example = join(import.meta.dirname, '../../../../../examples/vitest-typescript');
const folder = mkdtempSync(join(tmpdir(), 'orrery-test-new-'));
afterAll(() => rmSync(folder, { recursive: true }));

it.each(Object.entries(projectSources(projectNames('website'))))('writes %s as the example has it', (path, text) => {
  expect(text).toBe(readFileSync(join(example, path), 'utf8'));
});

it('pins the tools of the example, whose failing test is run on each supported Node', () => {
  const { dependencies, devDependencies } = JSON.parse(readFileSync(join(example, 'package.json'), 'utf8'));
  const { orrery: _, ...tools } = devDependencies;
  const manifest = projectFiles(projectNames('website'), 'orrery.tgz')['package.json'] ?? '';
  expect(JSON.parse(manifest).devDependencies).toEqual(tools);
  expect(JSON.parse(manifest).dependencies).toMatchObject(dependencies);
});

it.each(['backup-policy', 'BackupPolicy'])('makes a kind and an operator of the name %s', (name) => {
  expect(projectNames(name)).toMatchObject({ kind: 'BackupPolicy', operator: 'backup-policy-operator' });
  expect(projectManifests(projectNames(name))).toContain('name: backuppolicies.example.org');
});

it("takes a name that Nest's decorator has too", () => {
  expect(projectSources(projectNames('inject'))['src/reconciler.ts']).toContain('@NestInject(InjectSettings)');
});

it('keeps a name text that YAML would read as a boolean', () => {
  expect(projectManifests(projectNames('no'))).toContain('kind: "No"');
});

it.each(['', '../up', "it's", 'two words', '9lives', 'a-', 'x'.repeat(41), 'deployment'])(
  'refuses the name "%s"',
  async (name) => {
    await expect(newController(name, join(folder, 'new'), () => {})).rejects.toMatchObject({
      name: 'NewControllerError',
    });
    expect(readdirSync(folder)).not.toContain('new');
  },
);

it('leaves alone a folder that has files', async () => {
  writeFileSync(join(folder, 'package.json'), '{}');
  await expect(newController('website', folder, () => {})).rejects.toThrow('is not an empty directory');
  await expect(newController('website', join(folder, 'package.json/below'), () => {})).rejects.toThrow(
    'could not be written',
  );
  expect(readdirSync(folder)).toEqual(['package.json']);
});
