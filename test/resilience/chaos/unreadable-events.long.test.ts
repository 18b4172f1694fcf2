/** @needs nats-server */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { eventually } from '../../support/eventually.ts';
import { CommandLineCluster, podServices, succeeded, withoutAddOns } from '../../support/orrery-command.ts';

const rounds = 3;
const cluster = new CommandLineCluster();
afterAll(() => cluster.remove());

it('status --check passes only beside readable events, and orrery events waits for them', async () => {
  const service = `--service=${join(import.meta.dirname, '../events/testdata/counter.mjs')}`;
  const flags = ['--topology=ha', '--containers=simulated', `--owner=${process.pid}`, service];
  await cluster.up(...flags, ...withoutAddOns(...podServices));
  const hasEvent = async () => readFileSync(join(cluster.data, 'services/counter-1/stored')).length > 0;
  await eventually('an event is stored', hasEvent);
  let failedChecks = 0;
  for (let round = 0; round < rounds; round++) {
    succeeded(await cluster.orrery('chaos', 'inject', 'disk-full', 'service=nats', 'duration=8s'));
    const reading = cluster.orrery('events', 'events.numbers');
    let check = await cluster.orrery('status', '--check');
    await eventually('status passes', async () => {
      if (check.exitCode === 0) return true;
      failedChecks++;
      check = await cluster.orrery('status', '--check');
      return false;
    });
    expect(check.stderr).not.toMatch(/cannot be read|could not be read/);
    expect(succeeded(await reading)).toContain('numbers');
  }
  expect(failedChecks).toBeGreaterThan(0);
}, 600_000);
