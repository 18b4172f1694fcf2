import { expect, it } from '@jest/globals';
import { changesSelector, hasRetentionOption } from './option-names.ts';

const sample = (rest: object) => ({ apiVersion: 'example.com/v1', kind: 'Note', metadata: { name: 'a' }, ...rest });

it.each([
  { spec: { keepVolumes: true } },
  { spec: { disks: [{ autodelete: false }] } },
  { spec: { storage: { reclaimPolicy: 'Retain' } } },
  { spec: { env: [{ name: 'KEEP_DATA', value: '1' }] } },
  { metadata: { annotations: { 'helm.sh/resource-policy': 'keep' } } },
])('expects leftovers of a sample with %j', (rest) => {
  expect(hasRetentionOption([sample({}), sample(rest)])).toBe(true);
});

it.each([
  { kind: 'ZooKeeper', apiVersion: 'gatekeeper.sh/v1' },
  { metadata: { name: 'cleanup', labels: { 'cleaner.example.com/team': 'garbage' } } },
  { spec: { image: 'pruner:1', text: 'do not delete' } },
  { spec: { zookeeperRef: 'a', zooKeeper: {}, keepAlive: true, keepalived: {} } },
])('expects no leftovers of a sample with %j', (rest) => {
  expect(hasRetentionOption([sample(rest)])).toBe(false);
});

it.each([
  ['spec.podSelector', { image: 'selector:1' }, true],
  ['spec.service', { image: 'selector:1', service: { selector: { app: 'b' } } }, true],
  ['spec.image', { image: 'selector:2', podSelector: { app: 'a' } }, false],
])('takes a change of %s to %j for that of a selector: %s', (field, spec, expected) => {
  const before = { spec: { image: 'selector:1', podSelector: { app: 'a' } } };
  expect(changesSelector(field, before, { spec })).toBe(expected);
});
