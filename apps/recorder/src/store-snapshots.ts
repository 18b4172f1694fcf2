import type { StreamRequestOptions } from '@orrery/bus';
import { encodeMessage, historyv1, type registryv1 } from '@orrery/proto';
import type { Milliseconds } from '@orrery/runtime';
import type { ServiceContext } from '@orrery/service';

export interface StoreSnapshot {
  readonly revision: number;
  /** In pages. Encrypted objects are ciphertext. */
  readonly objects: AsyncIterable<readonly registryv1.Event[]>;
}

/** Reads the store through an API server. Throws the errors of `Bus.requestMany`. */
export class StoreSnapshots {
  constructor(private readonly context: ServiceContext) {}

  /** At least that of every write that was acknowledged before the call. */
  async revision(timeoutMs: Milliseconds, signal: AbortSignal): Promise<number> {
    let revision = 0;
    for await (const page of this.pages(true, { timeoutMs, signal, readsWhole: true })) revision = page.revision;
    return revision;
  }

  /** The snapshot is valid until `use` returns. */
  async read(signal: AbortSignal, use: (snapshot: StoreSnapshot) => Promise<void>): Promise<void> {
    const pages = this.pages(false, { signal });
    for await (const first of pages) {
      const objects = async function* () {
        yield first.objects;
        for await (const page of pages) yield page.objects;
      };
      return await use({ revision: first.revision, objects: objects() });
    }
  }

  private async *pages(revisionOnly: boolean, options: StreamRequestOptions & { readonly signal: AbortSignal }) {
    const { bus, subjects } = this.context;
    const request = encodeMessage(historyv1.SnapshotRequest, { revisionOnly });
    for await (const page of bus.requestMany(subjects.snapshot(), request, options)) {
      yield historyv1.SnapshotPage.decode(page);
    }
    // A part of a snapshot must never pass for the whole.
    options.signal.throwIfAborted();
  }
}
