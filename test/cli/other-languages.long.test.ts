import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, jest } from '@jest/globals';
import { MarkdownPage } from '../../tools/manual/markdown-page.ts';
import { checkout, UserProject } from '../../tools/pack/user-project.ts';
import { untilRemoved } from '../support/command-user.ts';
import { compileControllerRuntime } from '../support/go-program.ts';

jest.setTimeout(1_200_000);

const folder = mkdtempSync(join(tmpdir(), 'orrery-languages-'));
// HOME stays, for the caches of the package managers; Orrery writes only into the folder.
const project = new UserProject(folder);
project.env.TMPDIR = folder;

beforeAll(() => project.installOrrery());
afterEach(async () => {
  const clusters = readdirSync(folder).filter((name) => name.startsWith('orrery-tmp-'));
  for (const name of clusters) await untilRemoved(join(folder, name));
}, 60_000);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const commandIn = (page: string, part: string): string =>
  new MarkdownPage(page).blocks('').find((block) => block.includes(part)) ?? 'false';

it("the guide's line runs examples/controller-runtime through a Makefile that asks setup-envtest [needs go, make] [1 of toolchains]", async () => {
  await compileControllerRuntime();
  const tool = 'sigs.k8s.io/controller-runtime/tools/setup-envtest@v0.24.1';
  await project.run('env', [`GOBIN=${folder}`, 'go', 'install', tool]);
  const use = './setup-envtest use 1.31 --bin-dir bin -p path --installed-only';
  // In the checkout, where Go's cache knows the packages from the last run.
  const suite = `go -C "${join(checkout, 'examples/controller-runtime')}" test -vet=off -v ./internal/...`;
  writeFileSync(
    join(folder, 'Makefile'),
    `test: assets\n\tKUBEBUILDER_ASSETS="$(shell ${use})" ${suite}\nassets:\n\t${use}\n`,
  );
  await expect(project.run('make', ['test'])).rejects.toThrow('no applicable on-disk versions');

  // The example waits for a rollout.
  const line = commandIn('docs/guides/other-languages.md', 'make test').replace('--preset bare', '');
  const output = await project.run('sh', ['-c', `export GOCACHE="$(go env GOCACHE)" XDG_CACHE_HOME="$PWD"; ${line}`]);
  expect(output).toMatch(/Ran ([1-9]\d*) of \1 Specs/);
  expect(output).toContain('orrery: make started 1 Orrery API server (Kubernetes 1.38)');
});

it('the Go helper compiles with controller-runtime 0.24, and changes no version [needs go] [1 of toolchains]', async () => {
  const directory = join(folder, 'operator');
  const inModule = (script: string) => project.run('sh', ['-ec', script], 'operator');
  const moduleFiles = () => ['go.mod', 'go.sum'].map((name) => readFileSync(join(directory, name), 'utf8'));
  const imports = ['sigs.k8s.io/controller-runtime', 'k8s.io/client-go/rest', 'k8s.io/apimachinery/pkg/types'];
  mkdirSync(directory);
  writeFileSync(
    join(directory, 'go.mod'),
    'module example.com/operator\ngo 1.27.0\nrequire sigs.k8s.io/controller-runtime v0.24.1\n',
  );
  writeFileSync(
    join(directory, 'operator.go'),
    `package operator\n${imports.map((path) => `import _ "${path}"\n`).join('')}`,
  );
  await inModule('ln -s ../node_modules; go mod tidy');
  const before = moduleFiles();

  await inModule(`${commandIn('docs/guides/control-api.md', 'control.go')}\ngo mod tidy; go build ./test/control`);
  expect(moduleFiles()).toEqual(before);

  // As a module, from a checkout.
  writeFileSync(join(directory, 'operator_test.go'), 'package operator\nimport _ "orrery.dev/control"\n');
  await inModule(`go mod edit -replace "orrery.dev/control=${join(checkout, 'clients/go')}"; go mod tidy`);
  expect(
    moduleFiles()[0]
      ?.replace(/.*orrery\.dev.*\n/g, '')
      .trim(),
  ).toBe(before[0]?.trim());
});

it('the test of examples/fabric8 passes [needs mvn] [1 of toolchains]', async () => {
  project.copyExample('fabric8');
  expect(await project.run('mvn', ['--batch-mode', '--no-transfer-progress', 'test'], 'fabric8')).toContain(
    'Tests run: 1, Failures: 0',
  );
});
