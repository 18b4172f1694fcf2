/**
 * @needs nats-server, linux
 * @alone
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import type { UnitStatus } from '@orrery/cluster';
import { eventually } from '../support/eventually.ts';
import { CommandLineCluster, succeeded } from '../support/orrery-command.ts';

jest.setTimeout(180_000);

const cluster = new CommandLineCluster();
const orrery = async (...args: string[]) => succeeded(await cluster.orrery(...args));
const logOf = (name: string) => readFileSync(join(cluster.data, `logs/${name}.log`), 'utf8');
const units = async (): Promise<UnitStatus[]> => JSON.parse((await cluster.orrery('status', '--json')).stdout);
const pidOf = async (name: string) =>
  (await units()).find(({ instance }) => instance === name)?.processId ?? Number.NaN;

/** The launcher's decisions so far: each instance that it has killed, and each that it has spared with its holder. */
function decisions(): string[] {
  const lines = logOf('orrery').match(/^.*"limitMs".*$/gm) ?? [];
  const entries = lines.map((line) => JSON.parse(line));
  return [...new Set(entries.map(({ instance, holder = 'killed' }) => `${instance}: ${holder}`))].sort();
}

const decided = (decision: string) => eventually(decision, async () => decisions().includes(decision));
const allHealthy = () => eventually('all are healthy', async () => (await units()).every(({ healthy }) => healthy));

beforeAll(async () => {
  const before = process.env.NODE_OPTIONS ?? '';
  process.env.NODE_OPTIONS = `${before} --inspect-port=127.0.0.1:0`;
  const flags = ['--containers=simulated', '--processes', '--node-processes=shared', '--restart-unresponsive=5s'];
  await cluster.up(...flags, '--cloud-provider=none', '--without=ingress-controller,dashboard').finally(() => {
    process.env.NODE_OPTIONS = before;
  });
});
afterAll(() => cluster.remove());

it('restarts stopped and looping processes, but none that a fault or a debugger holds', async () => {
  const [apiServer, nodes, scheduler] = await Promise.all(['apiserver-1', 'kubelet-node-1', 'scheduler-1'].map(pidOf));

  await Promise.all([
    orrery('chaos', 'inject', 'freeze', 'instance=controller-manager-1', 'duration=10s'),
    orrery('chaos', 'inject', 'partition', 'instance=recorder-1', 'duration=10s', '--strict=false'),
    orrery('chaos', 'inject', 'freeze', 'instance=kubelet-node-1', 'duration=10s'),
  ]);
  expect(decisions()).toEqual(['controller-manager-1: a freeze fault']);

  process.kill(scheduler as number, 'SIGUSR1');
  const inspectorUrl = () => /ws:\/\/127\S+/.exec(logOf('scheduler-1'))?.[0];
  await eventually('the inspector listens', async () => inspectorUrl() !== undefined);
  const debuggerSocket = new WebSocket(inspectorUrl() ?? '');
  await once(debuggerSocket, 'open');
  const params = {
    expression: 'setTimeout(() => { for (;;) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100); })',
  };
  debuggerSocket.send(JSON.stringify({ id: 1, method: 'Runtime.evaluate', params }));
  process.kill(nodes as number, 'SIGSTOP');
  await decided('scheduler-1: a debugger');
  await decided('simulated-nodes: killed');
  debuggerSocket.close();
  await decided('scheduler-1: killed');
  await allHealthy();

  process.kill(apiServer as number, 'SIGSTOP');
  await decided('apiserver-1: killed');
  await allHealthy();
  const restarted = (await units()).filter(({ restarts, instance }) => restarts && !instance.endsWith('-node-1'));
  expect(restarted).toMatchObject([
    { instance: 'apiserver-1', lastExitCode: 137 },
    { instance: 'scheduler-1', lastExitCode: 137 },
  ]);
});
