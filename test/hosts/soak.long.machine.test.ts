/** @needs go, haproxy, curl, mkfs.ext4, losetup, perl */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, it, jest } from '@jest/globals';
import { repository, succeeded } from '../support/orrery-command.ts';
import { bootHosts, buildCluster, timed } from './campaign/five-hosts.ts';
import { Shop } from './campaign/shop.ts';
import { HostCluster } from './harness/host-cluster.ts';
import { HostNetwork } from './harness/host-network.ts';
import { exceededBounds, historyMiB, type Usage } from './soak/bounds.ts';
import { usageOf } from './soak/usage.ts';

const minutes = Number(process.env.ORRERY_MINUTES ?? 60);
const durationMs = minutes * 60_000;
/** In a run of more than twenty minutes, longer than the ten in which the watch history fills. */
const warmUpMs = Math.min(durationMs / 2, 15 * 60_000);
const turnMs = 20_000;
const churn = ['sh', join(repository, 'test/hosts/soak/testdata/churn.sh')];

jest.setTimeout(durationMs + 1_200_000);

const cluster = new HostCluster(new HostNetwork(5));
afterAll(() => cluster.remove());

it(`five hosts keep their memory, descriptors and disk use in bounds while pods come and go for ${minutes} minutes`, async () => {
  const log = timed((line) => process.stderr.write(`${line}\n`));
  const shop = new Shop(cluster);
  await bootHosts(cluster);
  await buildCluster(cluster, log, `--history-size=${historyMiB}Mi`);
  await shop.deploy();
  const samples = new Map(cluster.members.map((host) => [host, [] as Usage[]]));

  for (const start = performance.now(); performance.now() - start < durationMs;) {
    await Promise.all([cluster.client.run(churn, '', 300_000).then(succeeded), sleep(turnMs)]);
    for (const [host, kept] of samples) {
      const usage = await usageOf(host);
      log(`${host.name} ${JSON.stringify(usage)}`);
      if (performance.now() - start > warmUpMs) kept.push(usage);
    }
  }

  const exceeded = [...samples].flatMap(([host, kept]) =>
    exceededBounds(cluster.roleOf(host), kept).map((bound) => `${host.name}: ${bound}`),
  );
  expect(exceeded).toEqual([]);
  await cluster.untilHealthy();
  await shop.untilServing();
});
