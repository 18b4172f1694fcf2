import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { Pod } from '@orrery/api/objects';
import { HttpApiClient } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import type { Browser, Page } from 'playwright-core';
import { launchChromium } from '../screenshot/chromium.ts';
import { examplePod } from './cluster/example-objects.ts';
import { OrreryCluster } from './cluster/orrery-cluster.ts';
import {
  loadedBytes,
  pastListsMs,
  scrollFrames,
  tabMegabytes,
  withCpuMs,
  writeToPixelMs,
} from './dashboard/page-probes.ts';
import { createMany, endpointOf } from './http/api-load.ts';
import { profiledRun } from './profile/profiled-run.ts';
import type { Bench, Benchmark, Figure } from './report/figure.ts';
import { median, percentile } from './report/statistics.ts';

const pods = Number(process.env.ORRERY_DASHBOARD_PODS ?? 50_000);
const podsText = pods.toLocaleString('en');
const writesPerSecond = 100;
const scrollMs = 10_000;
const markedWrites = 300;
const sliderSteps = 20;
const podName = (index: number): string => `pod-${String(index).padStart(6, '0')}`;

export const dashboard: Benchmark = {
  name: 'dashboard',
  about: `${podsText} unscheduled pods in one live list in headless Chromium, with ${writesPerSecond} writes a second`,
  async run(bench: Bench): Promise<Figure[]> {
    await using cluster = await OrreryCluster.up(join(bench.folder, 'dashboard'), ['--containers', 'simulated']);
    const browser = await launchChromium();
    const api = new HttpApiClient(cluster.access, new SystemTimers());
    try {
      const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
      const url = await cluster.dashboardUrl();
      const bytes = await loadedBytes(page, async () => {
        await page.goto(url);
        await page.getByRole('link', { name: 'Objects' }).click();
        await page.getByRole('heading', { name: 'Pods' }).waitFor();
      });
      // With no list open, the first one has to be loaded.
      await page.goto(new URL('/objects/nodes', url).href);
      const pod = (index: number) => examplePod(podName(index), { schedulerName: 'none' });
      await createMany(endpointOf(cluster), '/api/v1/namespaces/default/pods', pods, pod);
      bench.progress(`created ${podsText} pods`);
      return [
        {
          name: 'first load, with the orrery and a list, gzipped',
          value: bytes / 1000,
          unit: 'kB',
        },
        ...(await opening(page)),
        ...(await profiledRun('live list', cluster, bench, () =>
          whileWriting(api, () => liveList(browser, page, api, bench)),
        )),
        ...(await pastList(page, api)),
      ];
    } finally {
      api.close();
      await browser.close();
    }
  },
};

async function opening(page: Page): Promise<Figure[]> {
  const startMs = performance.now();
  await page.goto(new URL('/objects/pods?namespace=default', page.url()).href);
  await page.getByRole('link', { name: podName(0) }).waitFor();
  const firstMs = performance.now() - startMs;
  await page.getByText(`${podsText} objects`).waitFor({ timeout: 90_000 });
  return [
    { name: `opening ${podsText} pods: first rows`, value: firstMs, unit: 'ms' },
    { name: `opening ${podsText} pods: all rows`, value: performance.now() - startMs, unit: 'ms' },
  ];
}

async function liveList(browser: Browser, page: Page, api: HttpApiClient, { progress }: Bench): Promise<Figure[]> {
  const [{ frames, blank }, cpuMs] = await withCpuMs(page, () => scrollFrames(page, scrollMs));
  progress(
    `frames: p50 ${median(frames).toFixed(1)} ms, with ${(cpuMs / frames.length).toFixed(1)} ms of the page's CPU each`,
  );
  const latencies: number[] = [];
  for (let index = 0; index < markedWrites; index++)
    latencies.push(await writeToPixelMs(page, `Mark${index}`, () => setReason(api, 0, `Mark${index}`)));
  const note = `${blank} of ${frames.length} frames with rows still missing`;
  return [
    {
      name: `frame while scrolling ${podsText} live pods, p99`,
      value: percentile(frames, 0.99),
      unit: 'ms',
      note,
    },
    { name: 'memory of the tab', value: await tabMegabytes(browser), unit: 'MB' },
    { name: 'write to pixel, p50', value: median(latencies), unit: 'ms' },
    {
      name: 'write to pixel, p99',
      value: percentile(latencies, 0.99),
      unit: 'ms',
    },
  ];
}

async function pastList(page: Page, api: HttpApiClient): Promise<Figure[]> {
  const revision = Number((await setReason(api, 0, 'Last')).metadata.resourceVersion);
  // The recorder must have caught up.
  await setTimeout(2000);
  const [first, ...steps] = await pastListsMs(
    page,
    Array.from({ length: sliderSteps + 1 }, (_, step) => revision - step),
  );
  return [
    { name: `${podsText} pods in the past: first revision`, value: first, unit: 'ms' },
    { name: `${podsText} pods in the past: a step back, p50`, value: median(steps), unit: 'ms' },
  ];
}

/** Changes pods all over the list, but not the first. */
async function whileWriting<T>(api: HttpApiClient, measure: () => Promise<T>): Promise<T> {
  let isDone = false;
  const write = async () => {
    const startMs = performance.now();
    for (let index = 0; !isDone; index++) {
      await setReason(api, 1 + ((index * 7919) % (pods - 1)), `Load${index}`);
      await setTimeout(Math.max(0, startMs + (index * 1000) / writesPerSecond - performance.now()));
    }
  };
  const [result] = await Promise.all([measure().finally(() => (isDone = true)), write()]);
  return result;
}

/** The list shows it as the pod's status. */
function setReason(api: HttpApiClient, index: number, reason: string): Promise<Pod> {
  const key = { namespace: 'default', name: podName(index) };
  return api.patch(Pod, key, { type: 'merge', body: { status: { reason } } }, { subresource: 'status' });
}
