import { afterEach, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api/objects';
import { ConditionNotMetError, startCluster, type TestCluster } from '@orrery/testing';

let cluster: TestCluster;
afterEach(() => cluster.close());

function run(name: string, nodeName: string, script: string) {
  const containers = [{ name: 'main', image: 'busybox', command: ['sh', '-c', script] }];
  const metadata = { namespace: 'default', name, labels: { app: 'shop' } };
  return cluster.settle(cluster.api.create(Pod, { metadata, spec: { nodeName, containers } }));
}

it("finds a deleted pod's lines by label on every node, also after a collector's crash", async () => {
  cluster = await startCluster({ nodes: 2, logCollector: true });
  await run('cart', 'node-1', 'echo cart is full; sleep 1000');
  await run('till', 'node-2', 'sleep 5; echo till is empty; sleep 1000');
  expect(await cluster.waitForLog({ text: 'EMPTY' })).toMatchObject({ node: 'node-2', pod: 'till', container: 'main' });
  const key = { namespace: 'default', name: 'cart' };
  await cluster.settle(cluster.api.delete(Pod, key));
  await cluster.waitFor(Pod, key, (pod) => pod === undefined);

  const search = async () => {
    const { lines, unavailable } = await cluster.searchLogs({ labelSelector: 'app=shop', regex: ' is ' });
    return [...lines.map(({ message }) => message), ...unavailable.map(({ node }) => `without ${node}`)];
  };
  expect(await search()).toEqual(['cart is full', 'till is empty']);
  await cluster.crash('log-collector-node-1');
  expect(await search()).toEqual(['till is empty', 'without node-1']);
  await cluster.start('log-collector-node-1');
  expect(await search()).toEqual(['cart is full', 'till is empty']);
});

it('says what a wait for a line was missing', async () => {
  cluster = await startCluster({ logCollector: true });
  await cluster.stop('log-collector-node-1');
  const wait = cluster.waitForLog({ text: 'never' }, { timeout: '5s' });
  await expect(wait).rejects.toThrow(ConditionNotMetError);
  await expect(wait).rejects.toThrow(/waitForLog \{"text":"never"\}\nno logs from node-1/);
  await expect(cluster.searchLogs({ selector: 'a=b' } as object)).rejects.toThrow('selector');
});

it('names the option that a search needs', async () => {
  cluster = await startCluster();
  await expect(cluster.searchLogs()).rejects.toThrow('{ logCollector: true }');
});
