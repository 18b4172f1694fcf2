/**
 * @needs nats-server
 * @ordered
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { NatsBus } from '@orrery/bus';
import type { ExperimentResult } from '@orrery/chaos';
import { MemoryLogger, systemHost } from '@orrery/runtime';
import { eventually } from '../../support/eventually.ts';
import { CommandLineCluster, podServices, succeeded, withoutAddOns } from '../../support/orrery-command.ts';

jest.setTimeout(600_000);

const cluster = new CommandLineCluster();
const stream = 'orrery_events_numbers';
const inject = () => cluster.orrery('chaos', 'inject', 'disk-corrupt', 'instance=nats-1');
const untilHealthy = () =>
  eventually('the cluster is healthy', async () => (await cluster.orrery('status', '--check')).exitCode === 0);

beforeAll(async () => {
  const service = `--service=${join(import.meta.dirname, '../events/testdata/counter.mjs')}`;
  const flags = ['--topology=ha', '--containers=simulated', `--owner=${process.pid}`, service];
  await cluster.up(...flags, ...withoutAddOns(...podServices));
  await eventually(
    'an event is stored',
    async () => readFileSync(join(cluster.data, 'services/counter-1/stored')).length > 0,
  );
});
afterAll(() => cluster.remove());

it('damaged-nats strikes a file of an event stream, and passes', async () => {
  const result: ExperimentResult = JSON.parse(
    succeeded(await cluster.orrery('chaos', 'run', 'damaged-nats', '--json')),
  );
  expect(result).toMatchObject({
    verdict: 'Passed',
    rounds: [{ strikes: 1, damage: expect.stringContaining(`${stream}/msgs/`) }],
    events: { lost: [], unavailable: [], unchecked: [] },
  });
});

it('disk-corrupt is rejected while another server is down', async () => {
  succeeded(await cluster.orrery('stop', 'nats-3'));
  expect((await inject()).stderr).toContain('needs intact other copies, but nats-3 is not healthy (stopped)');
  succeeded(await cluster.orrery('start', 'nats-3'));
  await untilHealthy();
});

it('disk-corrupt is rejected for a stream with one replica', async () => {
  const { bus: access } = JSON.parse(readFileSync(join(cluster.data, 'run/counter-1.json'), 'utf8'));
  const bus = await NatsBus.connect({
    ...access,
    ...systemHost({ dataFolder: cluster.data, logger: new MemoryLogger() }),
  });
  const call = async (verb: string, body: object) => {
    const response = await bus.request(`$JS.API.STREAM.${verb}.${stream}`, Buffer.from(JSON.stringify(body)));
    return JSON.parse(Buffer.from(response).toString());
  };
  try {
    const { config } = await call('INFO', {});
    expect(await call('UPDATE', { ...config, num_replicas: 1 })).toMatchObject({ config: { num_replicas: 1 } });
  } finally {
    await bus.close();
  }
  expect((await inject()).stderr).toMatch(/needs intact other copies, but .*event stream numbers/);
});
