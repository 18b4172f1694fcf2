import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { readYaml } from '@orrery/api/yaml';
import { startCluster, type TestCluster } from '@orrery/testing';
import {
  configMaps,
  costlyRequests,
  custom,
  customPath,
  free,
  patch,
  post,
  postYaml,
  type Sent,
  times,
} from './bounded-work/costly-requests.ts';
import { prepareCluster, send, sendLeading } from './bounded-work/send.ts';

let cluster: TestCluster;
let names = 0;
beforeAll(async () => {
  cluster = await startCluster({ services: ['storage', 'apiserver'] });
  await prepareCluster(cluster);
});
afterAll(() => cluster.close());

const sendAll = async (requests: readonly Sent[]) => send(cluster, await sendLeading(cluster, requests));

function sendCostly(part: string, size: number) {
  names += 1;
  return sendAll(costlyRequests.find(({ title }) => title.includes(part))?.requests(size, `case-${names}`) ?? []);
}

describe('a request past a limit', () => {
  it.each([
    ['copies that double', 3_000, 422, 'exceeding the limit of 3145728 bytes and 250000 values'],
    ['a long flow list', 1_450_000, 413, 'limit is 250000 values'],
    ['a free object of many keys', 250_000, 413, 'limit is 250000 values'],
    ['protobuf', 260_000, 413, 'limit is 250000 values'],
    ['a tag that only', 20_000, 413, 'limit for such YAML is 20000 tokens'],
    ['RBAC', 3_000, 403, 'grants 27000000 permissions: limit is 50000'],
    ['a large default', 1_000, 413, 'the defaults of the schema add more than 250000 values'],
    ['anyOf', 1_100, 422, 'exceeds the limit of 1000000 steps'],
    ['a large pattern', 200_000, 422, 'exceeds the limit of 1000000 steps'],
    ['many patterns', 500, 422, 'limit is 400000'],
    ['many requirements', 501, 400, 'selector has 501 requirements: limit is 500'],
    ['many requirements', 100_000, 400, 'limit is 131072 bytes'],
  ])('%s (%d) gets %d with the limit', async (part, size, status, message) => {
    const answer = await sendCostly(part, size);
    expect([answer.status, answer.body.message]).toEqual([status, expect.stringContaining(message)]);
  });

  it('cannot nest an object deeper by moves than a body may', async () => {
    const deep = JSON.parse(`${'{"a":'.repeat(600)}1${'}'.repeat(600)}`);
    const move = { op: 'move', from: '/spec/y', path: `/spec/x${'/a'.repeat(600)}` };
    const answer = await sendAll([
      ...custom('deep', free, { x: deep, y: deep }),
      patch('json', customPath('deep'), [move]),
    ]);
    expect([answer.status, answer.body.message]).toEqual([
      400,
      'the patched object has more than 1000 levels of nesting',
    ]);
  });

  it('cannot shift more than 50,000,000 list items in a JSON patch', async () => {
    await sendAll(custom('shifted', free, { list: times(10_000, () => 0) }));
    const rotate = (count: number) =>
      patch(
        'json',
        customPath('shifted'),
        times(count, () => ({ op: 'move', from: '/spec/list/0', path: '/spec/list/-' })),
      );
    expect((await send(cluster, rotate(5_000))).status).toBe(200);
    const { status, body } = await send(cluster, rotate(5_001));
    expect([status, body.message]).toEqual([413, expect.stringContaining('may shift at most 50000000 list items')]);
  });

  it('cannot merge one large list item again and again', async () => {
    const env = times(2_000, (i) => ({ name: `e${i}` }));
    const containers = [{ name: 'c', env }, ...times(100, () => ({ name: 'c', image: 'i' }))];
    const path = '/api/v1/namespaces/default/podtemplates';
    const answer = await sendAll([
      post(path, { metadata: { name: 'repeats' }, template: { spec: { containers: [{ name: 'c', image: 'i' }] } } }),
      patch('strategic-merge', `${path}/repeats`, { template: { spec: { containers } } }),
    ]);
    expect([answer.status, answer.body.message]).toEqual([413, expect.stringContaining('more than 250000 values')]);
  });
});

describe('a response', () => {
  it('shows the first 1,000 errors and stops looking for more', async () => {
    const { body } = await sendCostly('many empty containers', 2_000);
    expect(body.details.causes).toHaveLength(1_000);
    expect(body.message).toMatch(/, and at least \d{1,2} more]$/);
  });

  it('cuts its warnings once they pass 4 KiB', async () => {
    const unknown = Object.fromEntries(times(100, (i) => [`${i}${'x'.repeat(1_000)}`, 1]));
    const { warnings } = await sendAll([post(configMaps, { metadata: { name: 'warned' }, ...unknown })]);
    expect(warnings.map(({ length }) => length)).toEqual(times(16, () => 256));
  });

  it('holds the same in YAML as in JSON when it is large', async () => {
    const odd = [
      'yes',
      '010',
      'a: b',
      'two\nlines',
      '\u0085',
      '',
      null,
      1.5,
      [],
      {},
      [[1], { ['k'.repeat(2_000)]: [1] }],
    ];
    const deep = JSON.parse(`${'{"a":['.repeat(50)}1${']}'.repeat(50)}`);
    const { body } = await sendAll(custom('yaml', free, { odd, deep, on: times(6_000, (i) => i) }));
    const { text } = await cluster.raw.get(customPath('yaml'), { accept: 'application/yaml' });
    expect(text).toContain('\nspec:\n  odd:\n    - "yes"\n');
    expect(readYaml(text).value).toEqual(body);
  });
});

describe('a large request within the limits', () => {
  it('may be a ConfigMap of 1 MiB in YAML', async () => {
    const line = `${'x'.repeat(63)}\n`;
    const { status, body } = await sendAll([
      postYaml(`metadata: {name: a}\ndata:\n  a: |\n${`    ${line}`.repeat(16_000)}`),
    ]);
    expect([status, body.data.a === line.repeat(16_000)]).toEqual([201, true]);
  });

  it('may be a ConfigMap of 20,000 keys in YAML', async () => {
    const { status, body } = await sendCostly('YAML: a ConfigMap of many keys', 20_000);
    expect([status, Object.keys(body.data).length]).toEqual([201, 20_000]);
  });

  it('may copy an object into itself twelve times', async () => {
    expect((await sendCostly('copies that double', 1_200)).status).toBe(200);
  });

  it('gets copies that are changed apart from their source', async () => {
    const operations = [
      { op: 'add', path: '/spec/a/n', value: 1 },
      { op: 'copy', from: '/spec/a', path: '/spec/b' },
      { op: 'replace', path: '/spec/b/n', value: 2 },
    ];
    const { body } = await sendAll([
      ...custom('apart', free, { a: {} }),
      patch('json', customPath('apart'), operations),
    ]);
    expect(body.spec).toEqual({ a: { n: 1 }, b: { n: 2 } });
  });
});
