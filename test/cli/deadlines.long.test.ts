/**
 * @needs nats-server
 * @ordered
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { processFacts } from '../../libs/cluster/src/process-records/process-facts.driver.ts';
import { eventually } from '../support/eventually.ts';
import { CommandLineCluster } from '../support/orrery-command.ts';

const cluster = new CommandLineCluster();
/** While this file exists, a scheduler does not finish loading its plugin. */
const gate = `${cluster.data}.gate`;
const plugin = `${cluster.data}.mjs`;

const up = () => cluster.up('--containers', 'simulated', '--bus', 'nats', '--scheduler-plugin', `Gated=${plugin}`);
const isHealthy = async () => (await cluster.orrery('status', '--check')).exitCode === 0;

function processes(): Record<string, { readonly processId: number }> {
  return JSON.parse(readFileSync(join(cluster.data, 'run/processes.json'), 'utf8'));
}

function freeze(unit: string): void {
  const processId = processes()[unit]?.processId;
  if (!processId) throw new Error(`${unit} has no process`);
  process.kill(processId, 'SIGSTOP');
}

async function expectDownToKill(awaited: string, details = ''): Promise<void> {
  const running = Object.values(processes());
  expect(await cluster.orrery('down', '--timeout', '1s')).toMatchObject({
    exitCode: 0,
    stderr: expect.stringContaining(
      `${details}orrery: timed out after 1 s waiting for ${awaited}; killing the cluster's processes`,
    ),
  });
  await eventually('no process is left', async () => running.every(({ processId }) => !processFacts(processId)));
}

beforeAll(async () => {
  writeFileSync(
    plugin,
    `import { existsSync } from 'node:fs';
    import { setTimeout } from 'node:timers/promises';
    while (existsSync(${JSON.stringify(gate)})) await setTimeout(50);
    export default class Gated { name = 'Gated'; consider() {} }`,
  );
  await up();
});

afterAll(async () => {
  for (const file of [gate, plugin]) rmSync(file, { force: true });
  await cluster.remove();
});

it('orrery upgrade says what it waited for, and the upgrade goes on [long]', async () => {
  writeFileSync(gate, '');
  const { exitCode, stderr } = await cluster.orrery('upgrade', '--timeout', '3s');
  expect(exitCode).toBe(1);
  expect(stderr).toMatch(/timed out after 3 s waiting for the upgrade, which goes on\n +\S+/);
  rmSync(gate);
  await eventually('all is healthy', isHealthy);
});

it('orrery upgrade gives up on a frozen launcher, and orrery down kills it', async () => {
  freeze('launcher');
  const awaited = "the launcher's process to respond";
  expect(await cluster.orrery('upgrade', '--timeout', '1s')).toMatchObject({
    exitCode: 1,
    stderr: `orrery: timed out after 1 s waiting for ${awaited}\n`,
  });
  await expectDownToKill(awaited);
});

it('orrery up brings the killed cluster back, and orrery down kills services that do not stop [long]', async () => {
  await up();
  await eventually('all is healthy', isHealthy);
  freeze('nats');
  await expectDownToKill('the services to stop', 'the launcher: waiting for its part "services" to stop\n');
});
