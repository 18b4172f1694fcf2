/** @needs nats-server, go, mkfs.ext4, losetup, perl */
import { describe, it, jest } from '@jest/globals';
import { recentNatsServer } from './harness/nats-server.ts';
import { runPowerCuts } from './power-cuts/power-cuts.ts';

jest.setTimeout(1_800_000);

describe.each([
  { release: 'on PATH', binaries: async (): Promise<string | undefined> => undefined },
  { release: 'of the latest release', binaries: recentNatsServer },
])('with nats-server $release, no acknowledged event is lost or skipped', ({ binaries }) => {
  it.each([
    { cuts: 20, mode: 'one process', flags: [] },
    { cuts: 3, mode: 'separate processes', flags: ['--processes'] },
    { cuts: 3, mode: 'three NATS servers', flags: ['--topology=ha'] },
  ])('in $cuts power cuts of a host with $mode', async ({ cuts, flags }) => {
    await runPowerCuts({ cuts, flags, binaries: await binaries() });
  });
});
