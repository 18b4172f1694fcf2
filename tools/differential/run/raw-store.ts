import type { Bus, Subjects } from '@orrery/bus';
import { storagev1 } from '@orrery/proto';

/** The store behind an API server. */
export interface RawStore {
  /** The custom resources of an API group, as they are stored. */
  objectsOf(group: string): Promise<unknown[]>;
  compact(revision: number): Promise<void>;
}

const rangeOf = (group: string) => ({
  key: Buffer.from(`/registry/${group}/`),
  rangeEnd: Buffer.from(`/registry/${group}0`),
});

export function etcdStore(url: string): RawStore {
  const call = async (method: string, body: object) => {
    const response = await fetch(`${url}/v3/kv/${method}`, { method: 'POST', body: JSON.stringify(body) });
    if (!response.ok) throw new Error(`etcd: ${await response.text()}`);
    return (await response.json()) as { kvs?: { value: string }[] };
  };
  return {
    async objectsOf(group) {
      const { key, rangeEnd } = rangeOf(group);
      const { kvs = [] } = await call('range', { key: key.toString('base64'), range_end: rangeEnd.toString('base64') });
      return kvs.map(({ value }) => JSON.parse(Buffer.from(value, 'base64').toString()));
    },
    compact: async (revision) => void (await call('compaction', { revision })),
  };
}

export function orreryStore({ bus, subjects }: { bus: Bus; subjects: Subjects }): RawStore {
  const call = async (operation: storagev1.Request['operation']) => {
    const request = storagev1.Request.encode({ requestId: '', operation }).finish();
    const { result } = storagev1.Response.decode(await bus.request(subjects.kv(), request, { timeoutMs: 60_000 }));
    if (result?.$case === 'error') throw new Error(`storage: ${result.value.message}`);
    return result?.$case === 'range' ? result.value.kvs : [];
  };
  return {
    async objectsOf(group) {
      const kvs = await call({ $case: 'range', value: storagev1.RangeRequest.fromPartial(rangeOf(group)) });
      return kvs.map(({ value }) => JSON.parse(Buffer.from(value).toString()));
    },
    compact: async (revision) => void (await call({ $case: 'compact', value: { revision } })),
  };
}
