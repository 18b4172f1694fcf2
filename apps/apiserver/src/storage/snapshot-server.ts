import { isEncrypted, spliceResourceVersion } from '@orrery/api';
import { encodeMessage, historyv1, registryv1 } from '@orrery/proto';
import { parseRegistryKey } from '@orrery/registry-log';
import { type ServiceContext, Startup } from '@orrery/service';
import type { KeyValueStore, StoredValue } from './key-value-store.ts';
import { registryPages } from './registry-pages.ts';

/** Streams all objects to the recorder, as the registry log would have them. `store` is below encryption, so that ciphertext stays ciphertext. */
export class SnapshotServer {
  private readonly startup = new Startup();

  constructor(
    private readonly store: KeyValueStore,
    private readonly context: ServiceContext,
  ) {}

  async onApplicationBootstrap(): Promise<void> {
    const { bus, subjects } = this.context;
    await this.startup.open(
      () =>
        bus.serveMany(subjects.snapshot(), ({ data }) => this.pages(data), {
          queue: 'apiserver',
        }),
      (subscription) => subscription.stop(),
    );
  }

  async beforeApplicationShutdown(): Promise<void> {
    await this.startup.stop();
  }

  private async *pages(request: Uint8Array): AsyncIterable<Uint8Array> {
    const revision = await this.store.currentRevision();
    yield encodeMessage(historyv1.SnapshotPage, { revision, objects: [] });
    if (historyv1.SnapshotRequest.decode(request).revisionOnly) return;
    for await (const items of registryPages(this.store, revision)) {
      yield encodeMessage(historyv1.SnapshotPage, { revision, objects: items.flatMap(eventOf) });
    }
  }
}

function eventOf({ key, value, modRevision: revision }: StoredValue): registryv1.Event[] {
  const ref = parseRegistryKey(Buffer.from(key).toString('latin1'));
  if (ref === undefined) return [];
  const object = isEncrypted(value) ? value : spliceResourceVersion(value, revision);
  return [registryv1.Event.fromPartial({ ...ref, revision, type: registryv1.Event_Type.TYPE_ADDED, object })];
}
