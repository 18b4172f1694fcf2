import { readdirSync, readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, it } from '@jest/globals';
import type { DynamicClient } from '@orrery/client';
import { startCluster, type TestCluster } from '@orrery/testing';
import { parse } from 'yaml';
import { allApis } from '../support/all-apis.ts';
import { CaseRun, type Step } from './case-run.ts';

const folder = new URL('cases/', import.meta.url);
const controllers = readdirSync(folder).flatMap((file) => /^(.*)\.yaml$/.exec(file)?.[1] ?? []);
/** Both plugins wait for another controller. */
const admission = { disable: ['ServiceAccount', 'TaintNodesByCondition'] };
const restMs = 300;

describe.each(controllers)('%s', (controller) => {
  const cases: Record<string, Step[]> = parse(readFileSync(new URL(`${controller}.yaml`, folder), 'utf8'));
  let cluster: TestCluster;
  let count = 0;
  beforeAll(async () => {
    cluster = await startCluster({
      services: ['storage', 'apiserver', 'controller-manager'],
      controllers: [controller],
      // Orrery serves PodGroups only in that version.
      ...(controller === 'podgroup-protection-controller' && { version: allApis.version }),
      featureGates: allApis.featureGates,
      settings: { apiserver: { ...allApis.settings.apiserver, admission } },
    });
  });
  afterAll(() => cluster.close());

  it.each(Object.entries(cases))('%s', async (_, steps) => {
    const { time } = cluster;
    const api = cluster.api as unknown as DynamicClient;
    const run = new CaseRun({ api, now: () => time.now(), pass: (ms) => time.sleep(ms + restMs) }, `case-${count++}`);
    await cluster.settle(run.run(steps).finally(() => run.cleanUp()));
  });
});
