import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, jest } from '@jest/globals';
import { MarkdownPage } from '../../tools/manual/markdown-page.ts';
import { checkout, UserProject } from '../../tools/pack/user-project.ts';
import { untilRemoved } from '../support/command-user.ts';

jest.setTimeout(1_200_000);

const folder = mkdtempSync(join(tmpdir(), 'orrery-languages-'));
// HOME stays, for the caches of the package managers; Orrery writes only into the folder.
const project = new UserProject(folder);
project.env.TMPDIR = folder;

beforeAll(async () => project.install(await project.pack()));
afterEach(async () => {
  const clusters = readdirSync(folder).filter((name) => name.startsWith('orrery-tmp-'));
  for (const name of clusters) await untilRemoved(join(folder, name));
}, 60_000);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it('the envtest suite of examples/controller-runtime passes [needs go]', async () => {
  // In the checkout, where Go's cache knows the packages from the last run.
  const script =
    'KUBEBUILDER_ASSETS=$(npx --no-install orrery envtest assets) go -C "$0" test -count=1 -vet=off -v ./internal/...';
  expect(await project.run('sh', ['-c', script, join(checkout, 'examples/controller-runtime')])).toMatch(
    /Ran ([1-9]\d*) of \1 Specs/,
  );
});

it("the guide's line for kubebuilder's Makefile makes setup-envtest choose Orrery [needs go]", async () => {
  const tool = 'sigs.k8s.io/controller-runtime/tools/setup-envtest@v0.24.1';
  await project.run('env', [`GOBIN=${folder}`, 'go', 'install', tool]);
  const blocks = new MarkdownPage('docs/guides/other-languages.md').blocks('');
  // The recipe takes KUBEBUILDER_ASSETS from this command, which here must not download anything.
  const recipe = './setup-envtest use 1.36 --bin-dir bin -p path --installed-only';
  const line = blocks.find((block) => block.includes('make test'))?.replace('make test', recipe) ?? 'false';
  const chosen = (script: string) =>
    project.run('env', [`HOME=${folder}`, 'npm_config_update_notifier=false', 'sh', '-c', script]);
  expect(readFileSync(join(await chosen(line), 'kube-apiserver'), 'utf8')).toContain('orrery');
  await expect(chosen(line.replace('ENVTEST_USE_ENV=1', ''))).rejects.toThrow('no applicable on-disk versions');
});

it('the test of examples/fabric8 passes [needs mvn]', async () => {
  project.copyExample('fabric8');
  expect(await project.run('mvn', ['--batch-mode', '--no-transfer-progress', 'test'], 'fabric8')).toContain(
    'Tests run: 1, Failures: 0',
  );
});
