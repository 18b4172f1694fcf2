import { type Host, type Milliseconds, nextBackoffDelay } from '@orrery/runtime';
import type { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import type { OtherHost } from '../../channels/hosts/other-host.driver.ts';
import { type ImageChange, ImageLedger } from '../../nodes/images/image-ledger.driver.ts';
import { sendChanges } from '../../nodes/images/share-images.ts';

const backoffMin: Milliseconds = 5_000;
const backoffMax: Milliseconds = 300_000;

/** Brings the other hosts up to date with this server's loaded images. Every server does so, and none takes an image from a worker. */
export class ImageSync {
  private readonly busy = new Set<OtherHost>();
  /** After a failed transfer, which may have been large. */
  private readonly backoffs = new WeakMap<OtherHost, { readonly delay: Milliseconds; readonly until: Milliseconds }>();

  constructor(
    private readonly root: string,
    private readonly hosts: ClusterHosts,
    private readonly host: Host,
  ) {}

  /** Does not wait for the transfers. */
  async begin(): Promise<void> {
    const others = this.hosts.others();
    if (others.length === 0) return;
    const changes = [...(await new ImageLedger(this.root).changes()).values()].filter(({ at }) => at > 0);
    if (changes.length > 0) for (const other of others) void this.update(other, changes);
  }

  private async update(other: OtherHost, changes: readonly ImageChange[]): Promise<void> {
    const { clock, logger } = this.host;
    const backoff = this.backoffs.get(other);
    if (this.busy.has(other) || (backoff && clock.monotonic() < backoff.until)) return;
    this.busy.add(other);
    try {
      const problems = await sendChanges(this.root, other, changes);
      this.backoffs.delete(other);
      if (problems.length === 0) return;
      logger.warn('images not sent', { node: other.node, problems });
      const delay = backoff ? nextBackoffDelay(backoff.delay, backoffMax) : backoffMin;
      this.backoffs.set(other, { delay, until: clock.monotonic() + delay });
    } catch (error) {
      logger.debug('images not compared', { node: other.node, error });
    } finally {
      this.busy.delete(other);
    }
  }
}
