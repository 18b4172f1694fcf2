/** @needs kubectl */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { run, succeeded } from '../../test/support/orrery-command.ts';
import { MarkdownPage, repository } from './markdown-page.ts';
import { matchesOutput, parseTranscript } from './transcript.ts';

jest.setTimeout(150_000);

const separator = '\u001e';
let project: string;

beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), 'orrery-transcript-'));
  mkdirSync(join(project, 'node_modules/.bin'), { recursive: true });
  symlinkSync(join(repository, 'apps/orrery/bin/orrery.js'), join(project, 'node_modules/.bin/orrery'));
  symlinkSync(join(repository, 'k8s-manifests'), join(project, 'k8s-manifests'));
});

afterEach(async () => {
  const outcome = await shell('node_modules/.bin/orrery down');
  rmSync(project, { recursive: true });
  succeeded(outcome);
});

function shell(script: string) {
  const env = {
    PATH: `${dirname(process.execPath)}:${process.env.PATH}`,
    HOME: project,
    KUBECONFIG: join(project, '.orrery/kubeconfig'),
  };
  return run('sh', ['-ec', `cd "$HOME"\n${script}`], { env });
}

/** Runs the page's `console` blocks in one shell. */
async function expectShownOutput(path: string): Promise<void> {
  const steps = new MarkdownPage(path).blocks('console').flatMap(parseTranscript);
  const script = steps.map(({ command }) => `${command}\nprintf '${separator}'`).join('\n');
  const outputs = succeeded(await shell(script)).split(separator);
  const results = steps.map((step, index) => ({ ...step, actual: outputs[index] ?? '' }));
  expect(results).not.toEqual([]);
  expect(results.filter(({ output, actual }) => !matchesOutput(output, actual))).toEqual([]);
}

it('the tutorial prints the output that it shows', () => expectShownOutput('docs/getting-started/tutorial.md'));

it('the README prints the output that it shows', async () => {
  succeeded(await shell('node_modules/.bin/orrery up --nodes 2 --bus memory --port 0'));
  await expectShownOutput('README.md');
});
