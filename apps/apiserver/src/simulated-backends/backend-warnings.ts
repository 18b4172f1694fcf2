import { createHash } from 'node:crypto';
import { type ApiObject, Event, ResourceTable } from '@orrery/api';
import { BoundedMap, formatTime, type Host, type Milliseconds } from '@orrery/runtime';
import type { SystemWriter } from '../registry/system-writer.ts';

/** Events expire after an hour. A warning that still applies is written again at most this long afterwards. */
const recheckInterval: Milliseconds = 5 * 60_000;
/** Warnings that are remembered. A forgotten one costs a cache lookup. */
const warningsMax = 1_000;
/** Leaves room for the hash within a name's 253 characters. */
const namePrefixLengthMax = 230;

/** Writes one Warning event for each cluster-scoped object and message, however many requests and API servers report it. */
export class BackendWarnings {
  private readonly checkedAt = new BoundedMap<string, Milliseconds>(warningsMax);

  constructor(
    private readonly writer: () => SystemWriter,
    private readonly host: Pick<Host, 'clock' | 'logger'>,
  ) {}

  /** Does not wait for the write, and never fails the request that caused it. */
  warn({ apiVersion, kind, metadata: { name, uid } }: ApiObject, message: string): void {
    const id = `${uid} ${message}`;
    const now = this.host.clock.now();
    if (now - (this.checkedAt.use(id) ?? Number.NEGATIVE_INFINITY) < recheckInterval) return;
    // Before the write, which may itself match the webhook.
    this.checkedAt.set(id, now);
    const hash = createHash('sha256').update(id).digest('hex').slice(0, 16);
    const event = {
      metadata: { namespace: 'default', name: `${name.slice(0, namePrefixLengthMax).replace(/[.-]+$/, '')}.${hash}` },
      involvedObject: { apiVersion, kind, name, uid },
      type: 'Warning',
      reason: 'SimulatedBackend',
      message,
      source: { component: 'apiserver' },
      firstTimestamp: formatTime(now),
      lastTimestamp: formatTime(now),
      count: 1,
    };
    this.writer()
      .ensure(ResourceTable.builtIn().mustFind(Event), event)
      .catch((error: unknown) => this.host.logger.warn('event not stored', { error, kind, name }));
  }
}
