/** @needs linux, go */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ConfigMap } from '@orrery/api/objects';
import { startCluster } from '@orrery/testing';
import { create, Explorer, note } from '../explore/explorer.ts';
import { closingAfterEach } from '../support/closing-after-each.ts';
import { eventually } from '../support/eventually.ts';

const closing = closingAfterEach();
const user = new Explorer();

beforeAll(async () => {
  await user.build(join(import.meta.dirname, 'ticker'), 'ticker', (await user.orrery('go-clock')).trim());
}, 1_200_000);
afterAll(() => user.leave());

it('an advance wakes a Go program that sleeps, at each due time', async () => {
  const cluster = await closing(startCluster({ time: 'real', https: true, nodes: 0 }));
  writeFileSync(join(user.home, 'kubeconfig'), cluster.kubeconfig ?? '');
  const ticker = user.start('env', 'KUBECONFIG=kubeconfig', './ticker', '-every=20m');
  await eventually('it follows the clock', async () => (await cluster.clock.followers()).length === 1);
  const start = cluster.clock.now();
  await cluster.clock.advance('50m');

  const { items } = await cluster.api.list(ConfigMap, { namespace: 'default' });
  const ticks = items.filter(({ metadata }) => metadata.name.startsWith('tick-'));
  const minutes = ticks.map(({ metadata }) => Math.round((Date.parse(metadata.creationTimestamp) - start) / 60_000));
  expect(minutes).toEqual([20, 40]);
  await ticker.stop('SIGKILL');
});

it('orrery explore skips its waits [long]', async () => {
  const steps = [
    { ...create, check: '"ConfigMap default/tick-3" in objects' },
    { name: 'delete', delete: note },
  ];
  const stderr = await user.expectPass({ steps }, '--only', 'lost-node', '--', './ticker', '-every=30s');
  expect(stderr).toContain("The operator follows the cluster's clock");
});
