import { expect, it } from '@jest/globals';
import { dockerAdvice } from './docker-advice.ts';
import type { HostFacts, RootlessFacts } from './host-facts.ts';
import { programs } from './packages.ts';

const root: HostFacts = {
  platform: 'linux',
  isRoot: true,
  missingCapabilities: [],
  cgroups: { version: 2, isWritable: true },
  isDataOnOverlay: false,
  isBusyboxDynamic: false,
  hasDocker: true,
  programs: Object.fromEntries(programs.map((name) => [name, `/bin/${name}`])),
};
const ids = [{ first: 100_000, count: 65_536 }];
const rootless: RootlessFacts = {
  user: 'ada',
  uids: ids,
  gids: ids,
  firstFreeId: 165_536,
  disablingSysctl: undefined,
  restrictedBinary: undefined,
  hasTun: true,
  hasBridgeFilter: true,
  delegatedControllers: undefined,
};

it.each<[string, Partial<HostFacts>]>([
  ['macOS', { platform: 'darwin', isRoot: false }],
  ['Windows', { platform: 'win32', isRoot: false }],
  ['root without runc', { programs: { ...root.programs, runc: undefined } }],
  ['a user without subordinate IDs', { isRoot: false, rootless: { ...rootless, uids: [] } }],
])('names the Docker driver for %s, if there is a docker command', (_, facts) => {
  expect(dockerAdvice({ ...root, ...facts })).toContain('orrery up --driver docker');
  expect(dockerAdvice({ ...root, ...facts, hasDocker: false })).toBeUndefined();
});

it.each<[string, Partial<HostFacts>]>([
  ['root', {}],
  ['a user with the setup', { isRoot: false, rootless }],
  ['root without NATS', { programs: { ...root.programs, 'nats-server': undefined } }],
])('says nothing to %s, who can run real containers', (_, facts) => {
  expect(dockerAdvice({ ...root, ...facts })).toBeUndefined();
});
