import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { ConfigMap, codeOf, Lease } from '@orrery/api';
import { MemoryBroker, Subjects } from '@orrery/bus';
import { BusApiClient } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { type ApiRequest, bodyBytesMax } from './api-request.ts';
import { type ApiResponse, type ResponseBody, textResponse } from './api-response.ts';
import { BusFace } from './bus-face.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

const megabyte = 1024 * 1024;
/** Ten full collections of a heap that the worker's earlier test files have filled, and 200 MB of new pages. */
const collectionsTimeout = 180_000;
const timers = new SystemTimers();
const subjects = new Subjects('test');

describe('the API over the bus', () => {
  let body: ResponseBody;
  /** What the server was asked for, and what its answers wait for. */
  let paths: string[];
  let held: Promise<void> | undefined;
  /** Takes the place of `body`. */
  let answer: ((request: ApiRequest) => Promise<ApiResponse>) | undefined;
  let face: BusFace;
  let api: BusApiClient;

  beforeEach(async () => {
    paths = [];
    held = undefined;
    answer = undefined;
    const broker = new MemoryBroker({ timers });
    const handle = async (request: ApiRequest) => {
      if (answer !== undefined) return answer(request);
      paths.push(request.path);
      await held;
      return { ...textResponse(''), contentType: 'application/json', body };
    };
    face = new BusFace(broker.connect(), subjects, { handle });
    await face.start();
    api = new BusApiClient(broker.connect(), subjects, 'system:admin', { timers });
  });
  afterEach(() => face.stop());

  it(
    'lists 200 MB of objects, and needs little memory beside the objects themselves [long]',
    async () => {
      const item = Buffer.from(JSON.stringify({ metadata: { name: 'a' }, data: { text: 'x'.repeat(megabyte) } }));
      const held: number[] = [];
      body = (async function* () {
        yield Buffer.from('{"metadata":{"resourceVersion":"7"},"items":[');
        for (let index = 0; index < 200; index += 1) {
          if (index % 20 === 0) held.push(bufferBytes());
          yield index === 0 ? item : Buffer.concat([Buffer.from(','), item]);
        }
        yield Buffer.from(']}');
      })();
      const { items, metadata } = await api.list(ConfigMap);
      expect([items.length, metadata.resourceVersion]).toEqual([200, '7']);
      expect(Math.max(...held) - (held[0] ?? 0)).toBeLessThan(16 * megabyte);
    },
    collectionsTimeout,
  );

  it.each([
    ['one piece', (text: Buffer) => text],
    ['a list of pieces', (text: Buffer) => [text.subarray(0, 10), text.subarray(10, 20), text.subarray(20)]],
    [
      'a stream of large pieces',
      async function* (text: Buffer) {
        yield text;
      },
    ],
  ])('carries %s of any size', async (_, form) => {
    const data = { text: 'é'.repeat(10 * megabyte) };
    body = form(Buffer.from(JSON.stringify({ metadata: { name: 'a' }, data })));
    expect((await api.get(ConfigMap, { namespace: 'default', name: 'a' }))?.data?.text).toHaveLength(10 * megabyte);
  });

  it('gets the work of a client in turn, and the leases of that client at once', async () => {
    const { promise, resolve: release } = Promise.withResolvers<void>();
    held = promise;
    body = Buffer.from('{}');
    const deletions = Array.from({ length: 3_000 }, (_, index) =>
      api.delete(ConfigMap, { namespace: 'crowded', name: `a-${index}` }),
    );
    const renewal = api.get(Lease, { namespace: 'kube-system', name: 'leader' });
    await timers.sleep(0);
    expect(paths).toHaveLength(101);
    expect(paths).toContainEqual(expect.stringContaining('/leases/leader'));
    release();
    await Promise.all([...deletions, renewal]);
    expect(paths).toHaveLength(3_001);
  });

  it('tells at once that it watches, and ends watches when it stops', async () => {
    answer = async ({ query, signal }) => ({
      ...textResponse(''),
      body: (async function* () {
        expect(query.get('watch')).toBe('true');
        await new Promise((resolve) => signal.addEventListener('abort', resolve));
      })(),
    });
    const { signal } = new AbortController();
    const events = await api.watch(ConfigMap, { resourceVersion: '1', timeoutSeconds: 300, signal });
    await face.stop();
    for await (const event of events) throw new Error(`nothing has happened, but ${event.type}`);
  });

  it.each([bodyBytesMax, 3 * bodyBytesMax])('refuses a request of more than %i bytes as HTTPS does', async (size) => {
    const creation = api.create(ConfigMap, { metadata: { name: 'a' }, data: { text: 'x'.repeat(size) } });
    expect(codeOf(await creation.catch((error: unknown) => error))).toBe(413);
  });
});

/** Bytes in buffers that somebody still holds. The first collection finds them, the second waits until they have been freed. */
function bufferBytes(): number {
  collectGarbage();
  collectGarbage();
  return process.memoryUsage().arrayBuffers;
}
