import { afterEach, expect, it } from '@jest/globals';
import { Node, Pod, ServiceAccount } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';

let cluster: TestCluster;
afterEach(() => cluster.close());

it.each([
  { version: '1.36', signals: [], inUserNamespace: undefined },
  { version: '1.37', signals: [], inUserNamespace: false },
  { version: '1.38', signals: ['SIGTERM', 'SIGUSR1'], inUserNamespace: false },
])(
  'version $version reports stop signals $signals and runningInUserNamespace $inUserNamespace',
  async ({ version, signals, inUserNamespace }) => {
    cluster = await startCluster({ version });
    const key = { namespace: 'default', name: 'default' };
    await cluster.waitFor(ServiceAccount, key, (found) => found !== undefined);
    const containers = [
      { name: 'a', image: 'web:1' },
      { name: 'b', image: 'web:1', lifecycle: { stopSignal: 'SIGUSR1' } },
    ];
    await cluster.settle(cluster.api.create(Pod, { metadata: key, spec: { os: { name: 'linux' }, containers } }));

    const pod = await cluster.waitFor(Pod, key, (found) => found?.status.phase === 'Running');
    expect(pod?.status.containerStatuses?.flatMap(({ stopSignal }) => stopSignal ?? [])).toEqual(signals);
    const { items } = await cluster.settle(cluster.api.list(Node));
    expect(items[0]?.status.nodeInfo?.runningInUserNamespace).toBe(inUserNamespace);
  },
);
