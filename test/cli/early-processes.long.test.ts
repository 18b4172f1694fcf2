/** @needs nats-server, ps */
import { afterAll, expect, it } from '@jest/globals';
import { orreryScript } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';
import { CommandLineCluster, run, succeeded, withoutAddOns } from '../support/orrery-command.ts';

const cluster = new CommandLineCluster();
afterAll(() => cluster.remove());

const flags = ['--containers=simulated', '--processes', '--node-processes=shared', ...withoutAddOns()];

async function processes(): Promise<{ processId: number; line: string }[]> {
  const lines = succeeded(await run('ps', ['-eww', '-o', 'pid=,args='])).split('\n');
  return lines
    .filter((line) => line.includes(cluster.data))
    .map((line) => ({ processId: Number.parseInt(line, 10), line }));
}

it('services load while storage does not start, and exit with a killed launcher', async () => {
  const hang = "if (process.argv[1].endsWith('storage.js')) await new Promise(() => setInterval(() => 0, 1000));";
  const env = { ...process.env, NODE_OPTIONS: `--import=data:text/javascript;base64,${btoa(hang)}` };
  const up = run(process.execPath, [orreryScript, 'up', '--port=0', '--data', cluster.data, ...flags], { env });
  const has = async (text: string) => (await processes()).find(({ line }) => line.includes(text));
  await eventually('the later services run', async () =>
    Boolean((await has('scheduler.js')) && (await has('run-simulated-nodes'))),
  );
  expect((await cluster.orrery('logs', 'scheduler-1')).stdout).not.toContain('service started');

  process.kill((await has('orrery.js run --data'))?.processId as number, 'SIGKILL');
  expect((await up).exitCode).not.toBe(0);
  await eventually('no process is left', async () => (await processes()).length === 0);
});
