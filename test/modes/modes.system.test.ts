import { afterAll, beforeAll, describe, it, jest } from '@jest/globals';
import { Node } from '@orrery/api/objects';
import { User } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';
import { CaseCluster } from './case-cluster.ts';
import { configuration } from './cases/configuration.ts';
import { connections, createEarlierObjects, earlierNamespace } from './cases/connections.ts';
import { containers } from './cases/containers.ts';
import { extensions } from './cases/extensions.ts';
import { volumes } from './cases/volumes.ts';
import { workloads } from './cases/workloads.ts';
import { deployment, fork, inTest, type Mode, restoredBackup, up } from './modes.ts';

jest.setTimeout(240_000);

const cases = Object.entries({
  ...connections,
  ...containers,
  ...volumes,
  ...workloads,
  ...extensions,
  ...configuration,
});

const modes: readonly (readonly [string, Mode])[] = [
  ['--processes [needs nats-server]', up('--processes')],
  ['startCluster() [long]', inTest],
  ['one process [needs nats-server] [long]', up('--bus=nats')],
  ['separate node processes [needs nats-server] [long]', up('--processes', '--node-processes=separate')],
  ['--topology ha [needs nats-server] [long]', up('--topology=ha')],
  ['a deployment [needs root, nats-server, ip] [long]', deployment],
  ['a fork [long]', fork],
  ['a restored backup [long]', restoredBackup],
];

describe.each(modes)('on %s', (_, mode) => {
  const stops: (() => Promise<void>)[] = [];
  let outcomes: Promise<void>[] = [];

  beforeAll(async () => {
    const user = new User();
    stops.push(() => user.leave());
    const cluster = new CaseCluster(await mode({ user, prepare, defer: (stop) => stops.push(stop) }));
    stops.push(() => cluster.close());
    // Side by side, because most of a case's time is spent waiting.
    outcomes = cases.map(async ([, run], index) => run(await cluster.namespace(`case-${index}`)));
    void Promise.allSettled(outcomes);
  });
  afterAll(async () => {
    for (const stop of stops.toReversed()) await stop();
  });

  it.each(cases.map(([title], index) => [title, index] as const))('%s', (_, index) => outcomes[index]);
});

async function prepare(kubeconfig: string): Promise<void> {
  const cluster = new CaseCluster(kubeconfig);
  try {
    await eventually('both nodes take pods', async () => {
      const { items } = await cluster.api.list(Node);
      return items.filter(({ spec }) => !spec.taints?.length).length === 2;
    });
    await createEarlierObjects(await cluster.namespace(earlierNamespace));
  } finally {
    await cluster.close();
  }
}
