import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { ConfigMap, type ObjectList } from '@orrery/api/objects';
import { MemoryLogger, type VirtualHost, virtualHost } from '@orrery/runtime';
import type { ChangeFeed, ObjectChange } from '../change-feed/change-feed.ts';
import { FeedInformer } from './feed-informer.ts';

/** Can be listed; following is refused where a test says so, and else tells nothing. */
class QuietFeed implements ChangeFeed<ConfigMap> {
  refusal: Error | undefined;
  listCount = 0;
  receivedRevision: number | undefined;
  /** Holds back the response to a list. */
  listed: Promise<void> | undefined;

  async list(): Promise<ObjectList<ConfigMap>> {
    this.listCount += 1;
    await this.listed;
    return { metadata: { resourceVersion: '1' }, items: [] } as unknown as ObjectList<ConfigMap>;
  }

  async *follow(_: string, signal: AbortSignal): AsyncIterable<ObjectChange<ConfigMap>> {
    if (this.refusal !== undefined) throw this.refusal;
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
  }
}

describe("a new leader's informer", () => {
  async function refreshed(receivedRevision: number | undefined) {
    const host = virtualHost({ seed: 'refresh' });
    const feed = Object.assign(new QuietFeed(), { receivedRevision });
    const informer = new FeedInformer(ConfigMap, {}, feed, host);
    await informer.start();
    await host.time.advance(1);
    informer.refresh(9);
    let isSynced = false;
    void informer.synced().then(() => {
      isSynced = true;
    });
    const after = (ms: number) => host.time.advance(ms).then(() => ({ isSynced, lists: feed.listCount }));
    return { feed, after, [Symbol.asyncDispose]: () => informer.stop() };
  }

  it('is synced without a list once the process has received the revision of the takeover', async () => {
    await using informer = await refreshed(8);
    expect(await informer.after(100)).toEqual({ isSynced: false, lists: 1 });
    informer.feed.receivedRevision = 9;
    expect(await informer.after(20)).toEqual({ isSynced: true, lists: 1 });
  });

  it.each([8, undefined])('lists again if the feed stays at revision %s', async (revision) => {
    await using informer = await refreshed(revision);
    expect(await informer.after(400)).toEqual({ isSynced: true, lists: 2 });
  });
});

describe('an informer that may list but not follow', () => {
  let host: VirtualHost;
  let logger: MemoryLogger;
  let feed: QuietFeed;
  let informer: FeedInformer<ConfigMap>;

  beforeEach(async () => {
    logger = new MemoryLogger();
    host = { ...virtualHost({ seed: 'informer' }), logger };
    feed = new QuietFeed();
    feed.refusal = new Error('configmaps is forbidden');
    informer = new FeedInformer(ConfigMap, {}, feed, host);
    await informer.start();
    await host.time.advance(10);
  });
  afterEach(() => informer.stop());

  const messages = () => logger.lines.map(({ message }) => message);

  it('says so once, and has that problem all the time', async () => {
    const problems = new Set<string | undefined>();
    for (let second = 0; second < 30; second += 1) {
      problems.add(informer.problem);
      await host.time.advance('1s');
    }
    expect([...problems]).toEqual(['configmaps cannot be followed: configmaps is forbidden']);
    expect(messages()).toEqual(['informer failed, trying again']);
  });

  it('lists more and more rarely, at last every 15 to 30 seconds', async () => {
    await host.time.advance('5m');
    const before = feed.listCount;
    await host.time.advance('5m');
    expect(feed.listCount - before).toBeGreaterThanOrEqual(10);
    expect(feed.listCount - before).toBeLessThanOrEqual(20);
  });

  it('reports a list only if it was requested after the question', async () => {
    const listed = Promise.withResolvers<void>();
    const before = informer.relistedSinceNow();
    feed.listed = listed.promise;
    await host.time.advance('1m');
    const during = informer.relistedSinceNow();
    expect([before(), during()]).toEqual([false, false]);
    listed.resolve();
    await host.time.advance(1);
    expect([before(), during()]).toEqual([true, false]);
    await host.time.advance('1m');
    expect(during()).toBe(true);
  });

  it('works again when it may follow, also where nothing changes', async () => {
    feed.refusal = undefined;
    await host.time.advance('30s');
    expect(informer.problem).toBeUndefined();
    expect(messages()).toEqual(['informer failed, trying again', 'informer works again']);
  });
});
