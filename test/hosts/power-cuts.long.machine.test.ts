/** @needs nats-server, go, mkfs.ext4, losetup, perl */
import { describe, it, jest } from '@jest/globals';
import { recentNatsServer } from './harness/nats-server.ts';
import { runPowerCuts } from './power-cuts/power-cuts.ts';

jest.setTimeout(1_800_000);

describe.each([
  ['on PATH', async () => undefined],
  ['of the latest release', recentNatsServer],
])('with nats-server %s, no acknowledged event is lost or skipped', (_, binaries) => {
  it.each([
    [20, 'one process', []],
    [3, 'separate processes', ['--processes']],
    [3, 'three NATS servers', ['--topology=ha']],
  ])('in %d power cuts of a host with %s', async (cuts, _mode, flags) => {
    await runPowerCuts({ cuts, flags, binaries: await binaries() });
  });
});
