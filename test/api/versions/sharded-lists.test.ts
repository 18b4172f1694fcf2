import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { ApiObject } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { startApiServer } from './api-server.ts';

const [zero, half, end] = ['0x0000000000000000', '0x8000000000000000', '0x10000000000000000'];
const range = (from: string, to: string, field = 'uid') => `shardRange(object.metadata.${field}, '${from}', '${to}')`;
const maps = '/api/v1/namespaces/default/configmaps';
const names = Array.from({ length: 20 }, (_, at) => `map-${at}`).sort();
let cluster: TestCluster;

const get = (shardSelector: string, more = {}, of = cluster) =>
  of.raw.get(`${maps}?${new URLSearchParams({ shardSelector, ...more })}`);
const listed = async (selector: string): Promise<string[]> =>
  (await get(selector)).body.items.map(({ metadata }: ApiObject) => metadata.name);

beforeAll(async () => {
  cluster = await startApiServer('1.38');
  for (const name of names) await cluster.raw.post(maps, { metadata: { name } });
});
afterAll(() => cluster.close());

it('gives each object to one shard, and names the shard in its list', async () => {
  const [low, high] = [await listed(range(zero, half)), await listed(range(half, end))];
  expect([...low, ...high].sort()).toEqual(names);
  expect(Math.min(low.length, high.length)).toBeGreaterThan(0);
  const both = await get(`(${range(zero, half).replaceAll("'", '"')})||${range(half, end)}`, { limit: 5 });
  const shardInfo = { selector: `${range(zero, half)} || ${range(half, end)}` };
  expect(both.body.metadata).toEqual({ resourceVersion: expect.any(String), continue: expect.any(String), shardInfo });
});

it("hashes with Go's 64-bit FNV-1a, and leaves out the end of a range", async () => {
  const [hash, next] = ['0xebada5168620c5fe', '0xebada5168620c5ff'];
  expect(await listed(range(hash, next, 'namespace'))).toEqual(names);
  expect(await listed(range(zero, hash, 'namespace'))).toEqual([]);
});

it("watches only the shard's objects", async () => {
  const query = new URLSearchParams({ shardSelector: range(zero, half), watch: 'true', timeoutSeconds: '1' });
  const watched = cluster.fetch(`${maps}?${query}`).then((response) => response.text());
  await cluster.time.advance('5s');
  const events = (await watched).trim().split('\n');
  expect(events.map((line) => JSON.parse(line).object.metadata.name)).toEqual(await listed(range(zero, half)));
});

it.each([
  [' ', 'empty shard selector'],
  ['shardRange(', 'CEL parse error'],
  ['true', 'expected shardRange() call'],
  [`${range(zero, half)} && ${range(zero, half)}`, 'unsupported function "_&&_"'],
  [range(zero, half, 'name'), 'unsupported field path'],
  [range('0x0', half), '16-digit'],
  [range(half, half), 'must be less than'],
  [`${range(zero, half)} || ${range(half, end, 'namespace')}`, 'the same field'],
])('rejects %s', async (selector, problem) => {
  expect((await get(selector)).body).toMatchObject({ code: 400, message: expect.stringContaining(problem) });
});

it('ignores the parameter where its gate is off, as upstream does', async () => {
  await using older = await startApiServer('1.37');
  expect((await get('nonsense', {}, older)).body.metadata).toEqual({ resourceVersion: expect.any(String) });
});
