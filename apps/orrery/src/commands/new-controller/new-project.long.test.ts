import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { UserProject } from '../../../../../tools/pack/user-project.ts';
import { newController } from './new-controller.driver.ts';

const folder = mkdtempSync(join(tmpdir(), "orrery-test-it's mine-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

// The system test beside this one scaffolds from the installed package, which need not be bundled again.
it('packs the checkout into a project that passes its test', async () => {
  await newController('backup-plan', folder, () => {});
  const project = new UserProject(folder);
  await project.install();
  expect(await project.run('npm', ['test'])).toContain('1 passed');
}, 300_000);
