import { expect, it } from '@jest/globals';
import { flagWords } from '@orrery/cluster/basics';
import { flagsIn, flagsToRemember, inheritedFlags } from './remembered-flags.ts';

const flags = (line: string) => flagsIn(line.split(' '));

it.each([
  ['--nodes=3 --processes', '--nodes=1', [], '--processes'],
  ['--nodes=3 --processes', '', ['processes'], '--nodes=3'],
  ['--nodes=3 --processes', '', ['all'], ''],
  ['--bus=memory --containers=simulated', '--processes', [], '--containers=simulated'],
  ['--containers=runc --processes --nodes=2', '--bus=memory', [], '--nodes=2'],
  ['--bus=nats', '--processes', [], '--bus=nats'],
])('of "%s", with "%s" given and %j reset, "%s" still applies', (remembered, given, reset, inherited) => {
  expect(flagWords(inheritedFlags(flags(remembered), flags(given), reset)).join(' ')).toBe(inherited);
});

it('rejects resetting an unknown option', () => {
  expect(() => inheritedFlags({}, {}, ['node'])).toThrow('not "node"');
});

it('remembers absolute paths, and no flag that applies to one start', () => {
  const once = '--owner=7 --kubeconfig-merge --start-time=2030-01-01T00:00:00Z --kubernetes-version=1.33';
  const files = '--audit-policy=a.yaml --scheduler-plugin=P=p=1.js --storage=etcd://db/x?ca=ca.pem';
  expect(flagWords(flagsToRemember(flags(`${once} ${files}`), '/app'))).toEqual([
    '--audit-policy=/app/a.yaml',
    '--scheduler-plugin=P=/app/p=1.js',
    '--storage=etcd://db/x?ca=/app/ca.pem',
  ]);
});
