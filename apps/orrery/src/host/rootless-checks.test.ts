import { expect, it } from '@jest/globals';
import type { RootlessFacts } from './host-facts.ts';
import { rootlessChecks } from './rootless-checks.ts';
import { idMapArguments, subordinateRanges } from './subordinate-ids.ts';

function fixes(changes: Partial<RootlessFacts>): string[] {
  const ids = [{ first: 100_000, count: 65_536 }];
  const rootless = {
    user: 'dev',
    uids: ids,
    gids: ids,
    firstFreeId: 165_536,
    disablingSysctl: undefined,
    restrictedBinary: undefined,
    hasTun: true,
    hasBridgeFilter: true,
    delegatedControllers: ['cpu', 'memory', 'pids'],
    ...changes,
  };
  return rootlessChecks({
    platform: 'linux',
    isRoot: false,
    missingCapabilities: [],
    cgroups: { version: 2, isWritable: false },
    isDataOnOverlay: false,
    isBusyboxDynamic: false,
    programs: { newuidmap: '/bin/newuidmap', slirp4netns: '/bin/slirp4netns' },
    rootless,
  }).flatMap(({ fix }) => fix ?? []);
}

it.each([
  [{ gids: [] }, 'usermod --add-subuids 165536-231071 --add-subgids 165536-231071 dev'],
  [{ restrictedBinary: '/my node*/node' }, 'profile orrery "/my node\\*/node" flags=(unconfined) { userns, }'],
  [{ disablingSysctl: 'kernel.unprivileged_userns_clone' }, 'sysctl -w kernel.unprivileged_userns_clone=1'],
  [{ delegatedControllers: ['memory', 'pids'] }, 'Delegate=cpu'],
  [{ delegatedControllers: undefined }, 'loginctl enable-linger dev'],
])('a host with %j needs one command', (changes, command) => {
  expect(fixes(changes)).toEqual([expect.stringContaining(command)]);
});

it("maps the user to root, and then each of the user's ranges once", () => {
  const text = '#dev:1:9\nother:100000:65536\ndev:200000:1000\n1000:200000:1000\n1000:300000:70000';
  expect(idMapArguments(1000, subordinateRanges(text, ['dev', '1000'])).join(' ')).toBe(
    '0 1000 1 1 200000 1000 1001 300000 70000',
  );
});
