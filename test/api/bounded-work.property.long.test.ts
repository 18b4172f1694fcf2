import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ResourceTable } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import * as fc from 'fast-check';
import {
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
import { WorkCounter } from './bounded-work/work-counter.ts';
import { pathOf } from './contract/faces/face.ts';
import { sampleOf } from './contract/samples.ts';

/** Other requests: `ORRERY_SEED=… ORRERY_RUNS=…`. */
const seed = Number(process.env.ORRERY_SEED ?? 20_260_101);
const runs = Number(process.env.ORRERY_RUNS ?? 1);

/** Work that compares each item with each takes 1,000 steps an item and more at these sizes. */
const size = fc.integer({ min: 1_900, max: 2_100 });
const itemStepsMax = 800;
/** The YAML library takes 130. */
const yamlItemStepsMax = 60;
/** Copying as much as a request may hold. */
const expansionStepsMax = 3_000_000;

/** Their work is bounded by a budget and not by their size, and too much to count on each run: request-limits.system.test.ts has those. */
const budgeted = /anyOf|use up the budget|large pattern|a pattern on/;
/** 17 copies just pass the limit. Without the limit they are still served, with far too many steps; 20 would only time out. */
const doubling = /copies that double/;
const doublingSize = 1_700;
const expanding = /copies that double|large default/;

describe(`the work of a request, counted in calls (seed ${seed})`, () => {
  const counter = new WorkCounter();
  let cluster: TestCluster;
  let names = 0;
  const newName = () => `case-${++names}`;
  const samples = <T>(arbitrary: fc.Arbitrary<T>, count: number, salt = 0) =>
    fc.sample(fc.noBias(arbitrary), { seed: seed + salt, numRuns: count * runs });

  beforeAll(async () => {
    cluster = await startCluster({ services: ['storage', 'apiserver'] });
    await prepareCluster(cluster);
    await counter.start();
  });
  afterAll(async () => {
    await counter.stop();
    await cluster.close();
  });

  async function expectBounded(requests: readonly Sent[], stepsMax: number): Promise<void> {
    const request = await sendLeading(cluster, requests);
    const { result, steps } = await counter.count(() => send(cluster, request));
    const about = `${request.method} ${request.path.slice(0, 100)} ${String(request.body).slice(0, 500)}`;
    if (result.status >= 500) throw new Error(`${result.text.slice(0, 500)}: ${about}`);
    if (steps > stepsMax) throw new Error(`${steps} steps, more than ${stepsMax}: ${about}`);
    expect(steps).toBeGreaterThan(1_000);
  }

  const counted = costlyRequests.filter(({ title }) => !budgeted.test(title));
  it.each(counted.map((costly, index) => [costly.title, costly, index] as const))(
    'is bounded for %s',
    async (title, { requests }, index) => {
      for (const items of doubling.test(title) ? [doublingSize] : await samples(size, 1, index)) {
        await expectBounded(
          requests(items, newName()),
          expanding.test(title) ? expansionStepsMax : items * itemStepsMax,
        );
      }
    },
  );

  it('is bounded for any JSON patch of copies and moves', async () => {
    const name = newName();
    await send(cluster, await sendLeading(cluster, custom(name, free, { list: [{ a: 1 }] })));
    const from = fc.constantFrom('/spec', '/spec', '/spec/list');
    const operation = fc.oneof(
      {
        weight: 5,
        arbitrary: fc.record({ op: fc.constant('copy'), from, path: fc.nat(999).map((n) => `/spec/c${n}`) }),
      },
      fc.record({ op: fc.constant('copy'), from, path: fc.constantFrom('/spec/list/0', '/spec/list/-') }),
      fc.constant({ op: 'move', from: '/spec/list/0', path: '/spec/list/-' }),
    );
    // As with `doublingSize`: just past the limit.
    const patches = fc
      .array(operation, { minLength: 26, maxLength: 30 })
      .filter((all) => all.filter(({ from }) => from === '/spec').length === 16);
    for (const operations of await samples(patches, 3)) {
      await expectBounded([patch('json', customPath(name), operations)], expansionStepsMax);
    }
  });

  it('is a few steps for each item of YAML in any style', async () => {
    const scalar = fc.constantFrom('1', 'word', '"a\\nb"', "'it''s'", '~', '[]', '*anchor', 'a b');
    for (const [items, scalars, isFlow] of await samples(
      fc.tuple(size, fc.array(scalar, { minLength: 1 }), fc.boolean()),
      6,
    )) {
      const list = times(items, (i) => scalars[i % scalars.length]);
      const body = `metadata: {name: &anchor a}\nx:${isFlow ? ` [${list.join(', ')}]` : `\n- ${list.join('\n- ')}`}\n`;
      await expectBounded([postYaml(body)], items * (isFlow ? yamlItemStepsMax : 2 * yamlItemStepsMax));
    }
  });

  it('grows in proportion to any list of a built-in object [long]', async () => {
    const lists = ResourceTable.builtIn()
      .all()
      .filter(({ verbs, version }) => verbs.includes('create') && verbs.includes('get') && version === 'v1')
      .flatMap((info) => {
        const sample = () => sampleOf(info, { name: 'long', namespace: 'default', number: 1 });
        return listsIn(sample()).map((_, index) => ({ info, sample, index }));
      });
    for (const [{ info, sample, index }, items] of await samples(fc.tuple(fc.constantFrom(...lists), size), 15)) {
      const object = sample();
      const list = listsIn(object)[index] ?? [];
      const item = JSON.stringify(list[0]);
      list.push(...times(items, (i) => JSON.parse(item.replace(/^"|"name":"/, `$&n${i}`))));
      const path = pathOf(info, { namespace: info.namespaced ? 'default' : '', name: '' });
      await expectBounded([post(`${path}?dryRun=All`, object)], items * (itemStepsMax + 5 * item.length));
    }
  });
});

function listsIn(value: unknown): unknown[][] {
  if (typeof value !== 'object' || value === null) return [];
  const inner = Object.values(value).flatMap(listsIn);
  return Array.isArray(value) && value.length > 0 ? [value, ...inner] : inner;
}
