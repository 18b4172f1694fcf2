/** What the benchmark observes inside the page. Scripts are text, since this project has no types for the DOM. */
import { gzipSync } from 'node:zlib';
import type { Browser, Page, Response } from 'playwright-core';
import { proportionalMegabytes } from '../cluster/process-tree.ts';

/** The gzipped bytes of all files that `load` makes the page request. */
export async function loadedBytes(page: Page, load: () => Promise<unknown>): Promise<number> {
  const sizes: Promise<number>[] = [];
  const count = (response: Response) => {
    if (response.request().method() === 'GET') sizes.push(response.body().then((body) => gzipSync(body).length));
  };
  page.on('response', count);
  await load();
  await page.waitForLoadState('networkidle');
  page.off('response', count);
  return (await Promise.all(sizes)).reduce((sum, size) => sum + size, 0);
}

/** The times between frames while the list scrolls by three rows a frame, and jumps once a second. `blank` counts frames with rows still missing. */
export function scrollFrames(page: Page, durationMs: number): Promise<{ frames: number[]; blank: number }> {
  return page.evaluate(`(async () => {
    const grid = document.querySelector('[role=grid]');
    const frames = [];
    let blank = 0;
    let last = await new Promise(requestAnimationFrame);
    for (const end = last + ${durationMs}; last < end; ) {
      const jump = frames.length % 60 === 59 ? grid.scrollHeight * 0.37 : 0;
      grid.scrollTop = (grid.scrollTop + 100 + jump) % grid.scrollHeight;
      const now = await new Promise(requestAnimationFrame);
      if (grid.querySelector('.objects-pending')) blank++;
      frames.push(now - last);
      last = now;
    }
    grid.scrollTop = 0;
    return { frames, blank };
  })()`);
}

/** From the start of `write` until the frame that shows `text` in the list has been painted. */
export async function writeToPixelMs(page: Page, text: string, write: () => Promise<unknown>): Promise<number> {
  await page.evaluate(`void (globalThis.painted = new Promise((resolve, reject) => {
    const grid = document.querySelector('[role=grid]');
    const timeout = setTimeout(reject, 30000, new Error('a write did not appear in the list'));
    const observer = new MutationObserver(() => {
      if (!grid.textContent.includes(${JSON.stringify(text)})) return;
      observer.disconnect();
      clearTimeout(timeout);
      requestAnimationFrame(() => setTimeout(() => resolve(Date.now())));
    });
    observer.observe(grid, { subtree: true, childList: true, characterData: true });
  }))`);
  const startMs = Date.now();
  await write();
  return (await page.evaluate<number>('painted')) - startMs;
}

/** The times in which the server responds with the pods at each of the revisions. */
export function pastListsMs(page: Page, revisions: readonly number[]): Promise<number[]> {
  return page.evaluate(`(async () => {
    const times = [];
    for (const at of ${JSON.stringify(revisions)}) {
      const start = performance.now();
      const body = JSON.stringify({ kind: 'pods', namespace: '', search: '', sort: '', offset: 0, count: 120, at });
      const response = await fetch('/api/objects.listAt', { method: 'POST', headers: { 'content-type': 'application/json' }, body });
      const { problem } = await response.json();
      if (problem) throw new Error(problem.message);
      times.push(performance.now() - start);
    }
    return times;
  })()`);
}

/** The CPU time of the page's main thread during `work`. Unlike frame times, it hardly depends on the host's load. */
export async function withCpuMs<T>(page: Page, work: () => Promise<T>): Promise<[T, number]> {
  const session = await page.context().newCDPSession(page);
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  const usedMs = async () => {
    const { metrics } = await session.send('Performance.getMetrics');
    return 1000 * (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? Number.NaN);
  };
  const beforeMs = await usedMs();
  const result = await work();
  const spentMs = (await usedMs()) - beforeMs;
  await session.detach();
  return [result, spentMs];
}

/** Of the largest renderer process. */
export async function tabMegabytes(browser: Browser): Promise<number> {
  const session = await browser.newBrowserCDPSession();
  const { processInfo } = await session.send('SystemInfo.getProcessInfo');
  return Math.max(...processInfo.filter(({ type }) => type === 'renderer').map(({ id }) => proportionalMegabytes(id)));
}
