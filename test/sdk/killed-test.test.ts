/** @needs linux, nats-server, etcd */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { processFacts } from '@orrery/cluster/basics';
import { eventually } from '../support/eventually.ts';
import { repository } from '../support/orrery-command.ts';

const temporary = mkdtempSync(join(tmpdir(), "orrery-it's killed-"));
afterAll(() => rmSync(temporary, { recursive: true }));

const script = `import { startCluster } from '@orrery/testing';
await startCluster({ time: 'real', bus: 'nats', storage: 'etcd', services: ['apiserver'] });
console.log('started');`;

const directories = () => readdirSync(temporary).filter((name) => name.startsWith('orrery-test-'));
const commands = () =>
  readdirSync('/proc')
    .map((name) => processFacts(Number(name))?.command ?? '')
    .filter((command) => command.includes(temporary));

it('a test that gets SIGKILL leaves no nats-server, no etcd and none of their directories', async () => {
  const test = spawn(process.execPath, ['--input-type=module', '-e', script], {
    cwd: repository,
    env: { ...process.env, TMPDIR: temporary },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  try {
    await Promise.race([once(test.stdout, 'data'), once(test, 'exit')]);
    expect(commands().filter((command) => /^(nats-server|etcd) /.test(command))).toHaveLength(2);
    expect(directories()).toHaveLength(2);
  } finally {
    test.kill('SIGKILL');
  }
  await eventually('nothing is left', async () => commands().length + directories().length === 0);
});
