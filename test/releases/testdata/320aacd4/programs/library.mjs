import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { Node, StorageClass } from 'orrery/api';
import { startCluster } from 'orrery/testing';
import lookout from './services/lookout.mjs';
import mast, { clients } from './services/mast.mjs';

const config = { nodeNames: ['bow'], kubeletConfig: { maxPods: 50 } };
const cluster = await startCluster({ config, skipIdle: true, moreServices: [lookout, mast] });
after(() => cluster.close());
const [client] = clients;

function responses(pattern, text) {
  const texts = [];
  return cluster.settle(
    new Promise((resolve, error) =>
      client.send(pattern, { text }).subscribe({ next: (one) => texts.push(one.text), complete: () => resolve(texts), error }),
    ),
  );
}

test('a specification configures the cluster, and turns the add-ons on', async () => {
  assert.equal((await cluster.api.get(Node, { name: 'bow' })).status.capacity.pods, '50');
  assert.notDeepEqual((await cluster.api.list(StorageClass)).items, []);
});

test('send emits every response, also for an alias, and sendAsync has the last', async () => {
  assert.deepEqual(await responses('signals.spell', 'sos'), ['s', 'o', 's']);
  assert.deepEqual(await responses({ cmd: 'spell' }, 'ok'), ['o', 'k']);
  assert.deepEqual(await cluster.settle(client.sendAsync('signals.spell', { text: 'ok' })), { text: 'k' });
});

test('send fails with the object of an RpcException, and sendAsync has it as the cause', async () => {
  const refusal = { code: 404, message: 'no such flag' };
  assert.deepEqual(await responses('signals.spell', 'refused').catch((error) => error), refusal);
  await assert.rejects(cluster.settle(client.sendAsync('signals.spell', { text: 'refused' })), { cause: refusal });
});

test('masksErrors hides an unexpected exception', async () => {
  await assert.rejects(responses('signals.spell', 'broken'), { message: 'Internal server error' });
});

test('a request waits for requestTimeoutMs', async () => {
  await assert.rejects(responses('signals.spell', 'silent'), /20000 ms/);
  await cluster.stop('lookout-1');
});
