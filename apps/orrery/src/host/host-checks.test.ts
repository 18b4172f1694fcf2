import { expect, it } from '@jest/globals';
import { unfitForOverlay } from '@orrery/runtime';
import { containerWarnings } from '../options/mode-choice.ts';
import { hostChecks, obstaclesTo } from './host-checks.ts';
import type { HostFacts } from './host-facts.ts';
import { type PackageManager, type Program, programs } from './packages.ts';

function checksOf(facts: Partial<HostFacts>, missing?: Program) {
  return hostChecks({
    platform: 'linux',
    isRoot: true,
    missingCapabilities: [],
    cgroups: { version: 2, isWritable: true },
    isDataOnOverlay: false,
    isBusyboxDynamic: false,
    programs: Object.fromEntries(programs.filter((name) => name !== missing).map((name) => [name, `/bin/${name}`])),
    ...facts,
  });
}

it.each<[Program, PackageManager, string]>([
  ['script', 'dnf', 'dnf install util-linux-script'],
  ['script', 'apt-get', 'apt-get install bsdutils'],
  ['script', 'apk', 'apk add util-linux-misc'],
  ['script', 'pacman', 'pacman -S util-linux'],
  ['tc', 'dnf', 'dnf install iproute-tc'],
  ['kill', 'apt-get', 'apt-get install procps'],
  ['find', 'zypper', 'zypper install findutils'],
])('a missing %s is reported with its package for %s, and rules nothing out', (program, packageManager, fix) => {
  const checks = checksOf({ packageManager }, program);
  expect(checks.filter(({ ok }) => !ok)).toMatchObject([{ name: program, fix }]);
  expect(obstaclesTo('containers', checks)).toEqual([]);
});

it.each([
  ['FUSE', 0x65735546],
  ['NFS', 0x6969],
  ['SMB', -0x1acb2be],
])('a data directory on %s gets a warning, and rules nothing out', (name, type) => {
  const checks = checksOf({ unfitDataFileSystem: unfitForOverlay(type) });
  expect(containerWarnings(checks)).toEqual([expect.stringMatching(`is on ${name}, .*--data`)]);
  expect(obstaclesTo('containers', checks)).toEqual([]);
});

it('a data directory on ext4 gets none', () => {
  expect(containerWarnings(checksOf({ unfitDataFileSystem: unfitForOverlay(0xef53) }))).toEqual([]);
});
