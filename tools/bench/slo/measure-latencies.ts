import { createInterface } from 'node:readline';
import { finished } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterAccess } from '@orrery/client';
import { JsonSession } from '../http/json-session.ts';
import { until } from '../upstream/upstream-control-plane.ts';
import { definitionLoad, namespaceLoad, type Request, sendPaced } from './bulk-load.ts';

/** Milliseconds, one for each request or pod. Writes are those of the load, and reads and lists those of another client. */
export type Latencies = Record<'write' | 'read' | 'list' | 'podStart', number[]>;

const readIntervalMs = 50;
const listIntervalMs = 500;

/** Loads a cluster with namespaces, and then with CRDs. Throws if a request fails, or if a pod or a deletion takes too long. */
export async function measureLatencies(
  access: ClusterAccess,
  size: { readonly namespaces: number; readonly definitions: number },
): Promise<Record<'namespaces' | 'definitions', Latencies>> {
  using load = new JsonSession(access);
  using reader = new JsonSession(access);
  await reader.send('POST', '/api/v1/namespaces', { metadata: { name: 'bench' } });
  const namespaces = await observed(reader, async ({ write, podStart }) => {
    const { create, patch, remove } = namespaceLoad(size.namespaces);
    const createdAt = new Map<string, number>();
    await timePodStarts(reader, createdAt, podStart);
    await sendPaced(create, (request) => {
      const [, namespace] = /([^/]+)\/deployments$/.exec(request[1]) ?? [];
      if (namespace) createdAt.set(namespace, performance.now());
      return timed(load, request, write);
    });
    await sendPaced(patch, (request) => timed(load, request, write));
    await until(async () => podStart.length === size.namespaces, 'a pod');
    await sendPaced(remove, (request) => timed(load, request, write));
    const isGone = async () => !JSON.stringify(await reader.send('GET', '/api/v1/namespaces')).includes('"load-');
    await until(isGone, 'the deletion of the namespaces');
  });
  const definitions = await observed(reader, ({ write }) =>
    sendPaced(definitionLoad(size.definitions), (request) => timed(load, request, write)),
  );
  return { namespaces, definitions };
}

/** Reads at fixed times, so that a stall counts once for each request that it delays. */
async function observed(reader: JsonSession, work: (latencies: Latencies) => Promise<void>): Promise<Latencies> {
  const latencies: Latencies = { write: [], read: [], list: [], podStart: [] };
  let isOver = false;
  const repeat = async (path: string, intervalMs: number, samples: number[]) => {
    const requests = [];
    for (; !isOver; await sleep(intervalMs)) requests.push(Promise.allSettled([timed(reader, ['GET', path], samples)]));
    for (const [result] of await Promise.all(requests)) if (result.status === 'rejected') throw result.reason;
  };
  await Promise.all([
    repeat('/api/v1/namespaces/bench', readIntervalMs, latencies.read),
    repeat('/api/v1/pods', listIntervalMs, latencies.list),
    work(latencies).finally(() => {
      isOver = true;
    }),
  ]);
  return latencies;
}

async function timed(session: JsonSession, request: Request, samples: number[]): Promise<void> {
  const begun = performance.now();
  await finished((await session.open(...request)).resume(), { writable: false });
  samples.push(performance.now() - begun);
}

/** From the creation of a namespace's Deployment until a watch shows its pod Running. The watch ends with its session. */
async function timePodStarts(session: JsonSession, createdAt: Map<string, number>, samples: number[]): Promise<void> {
  const input = await session.open('GET', '/api/v1/pods?watch=1&fieldSelector=status.phase%3DRunning');
  const lines = createInterface({ input }).on('error', () => undefined);
  lines.on('line', (line) => {
    const [, namespace = ''] = /"namespace":"([^"]+)"/.exec(line) ?? [];
    const begun = createdAt.get(namespace);
    if (begun !== undefined) samples.push(performance.now() - begun);
    createdAt.delete(namespace);
  });
}
