/** @needs linux, python3.15 */
import { spawn } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { orreryScript, Running, User } from '../support/command-user.ts';
import { repository, succeeded } from '../support/orrery-command.ts';

jest.setTimeout(1_200_000);

const user = new User();
afterAll(() => user.leave());

/** With this process's environment, for the caches and settings of the package managers. */
async function inShell(script: string): Promise<string> {
  const env = {
    ...process.env,
    TMPDIR: user.home,
    XDG_STATE_HOME: user.home,
    ORRERY: orreryScript,
  };
  return succeeded(await new Running(spawn('sh', ['-ec', script], { cwd: user.home, env })).ended);
}

const failingTest = `
from kubernetes import client, config

def test_fails(orrery):
    config.load_kube_config()
    spec = {"nodeSelector": {"disk": "tape"}, "containers": [{"name": "web", "image": "web"}]}
    client.CoreV1Api().create_namespaced_pod("default", {"metadata": {"name": "archive"}, "spec": spec})
    orrery.advance("1m")
    assert False
`;

beforeAll(async () => {
  for (const path of ['examples/kopf', 'clients/python'])
    cpSync(join(repository, path), join(user.home, path), { recursive: true });
  writeFileSync(join(user.home, 'examples/kopf/test_zz_failing.py'), failingTest);
  await inShell(`
    mkdir -p node_modules/.bin && ln -s "$ORRERY" node_modules/.bin/orrery && echo {} > package.json
    python3.15 -m venv venv && cd examples/kopf
    ../../venv/bin/pip install --no-compile -r requirements.txt`);
}, 1_200_000);

const failingPytest = (args = '') => inShell(`cd examples/kopf; ! ../../venv/bin/pytest ${args}`);
const explanation = /- orrery why -[\s\S]*Pod archive .*tape/;

it('a kopf operator under pytest is reset, given faults, and told why a test fails', async () => {
  const output = await failingPytest('test_control.py test_zz_failing.py -k "crashes or fails"');
  expect(output).toContain('1 failed, 1 passed');
  expect(output).toMatch(explanation);
});

it('the whole example passes, which also advances the clock by a day [long]', async () => {
  const output = await failingPytest();
  expect(output).toContain('1 failed, 6 passed');
  expect(output).toMatch(explanation);
});
