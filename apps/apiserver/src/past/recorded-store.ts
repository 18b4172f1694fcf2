import { decodeObject, encodeObject, isEncrypted, resourceVersionSplice } from '@orrery/api';
import { type History, HistoryError, type ObjectRef, type ObjectVersion, objectOf, refOf } from '@orrery/history';
import { REGISTRY_PREFIX } from '@orrery/registry-log';
import type { KeyValueStore, Page, PageRequest, StoredValue } from '../storage/key-value-store.ts';
import { RevisionCompactedError, StorageRequestError } from '../storage/storage-errors.ts';

/** The objects of one revision. */
interface State {
  readonly revision: number;
  /** In the order of their keys. */
  readonly values: readonly StoredValue[];
  /** Not among `values`. */
  readonly encrypted: readonly ObjectRef[];
}

/** Storage as it was at one revision, read from a history. Earlier revisions can be read as far as they are recorded. */
export class RecordedStore implements KeyValueStore {
  readonly keysPerLease = 'many';
  /** The last earlier state that was read: a client pages through it. */
  private earlier: State | undefined;

  private constructor(
    private readonly history: History,
    private readonly state: State,
  ) {}

  /** Throws `HistoryError`. */
  static async open(history: History, revision: number): Promise<RecordedStore> {
    return new RecordedStore(history, await stateAt(history, revision));
  }

  /** The objects that exist, and are left out because they are ciphertext. */
  get encrypted(): readonly ObjectRef[] {
    return this.state.encrypted;
  }

  /** Did an object exist whose key begins with `prefix`? */
  has(prefix: string): boolean {
    const { values } = this.state;
    return values[positionOf(values, prefix)]?.key.startsWith(prefix) === true;
  }

  async currentRevision(): Promise<number> {
    return this.state.revision;
  }

  async get(key: string): Promise<{ revision: number; stored: StoredValue | undefined }> {
    const { revision, values } = this.state;
    const found = values[positionOf(values, key)];
    return { revision, stored: found?.key === key ? found : undefined };
  }

  async page({ prefix, from = prefix, limit, revision = this.state.revision }: PageRequest): Promise<Page> {
    const { values } = revision === this.state.revision ? this.state : await this.earlierState(revision);
    const start = positionOf(values, from);
    const count = Math.max(0, positionOf(values, `${prefix}\uffff`) - start);
    return { revision, items: values.slice(start, start + Math.min(limit, count)), more: count > limit, count };
  }

  readonly create = rejectWrite;
  readonly update = rejectWrite;
  readonly delete = rejectWrite;
  readonly grantLease = rejectWrite;

  private async earlierState(revision: number): Promise<State> {
    try {
      if (this.earlier?.revision !== revision) this.earlier = await stateAt(this.history, revision);
      return this.earlier;
    } catch (error) {
      if (error instanceof HistoryError && error.reason === 'not-recorded') throw new RevisionCompactedError(revision);
      throw error;
    }
  }
}

export function keyOf({ group, resource, namespace, name }: ObjectRef): string {
  return `${REGISTRY_PREFIX}${group || 'core'}/${resource}/${namespace || '_'}/${name}`;
}

async function rejectWrite(): Promise<never> {
  throw new StorageRequestError('a recording is read-only');
}

async function stateAt(history: History, revision: number): Promise<State> {
  const values: StoredValue[] = [];
  const encrypted: ObjectRef[] = [];
  for (const version of await history.objectsAt(revision)) {
    if (isEncrypted(version.object)) encrypted.push(refOf(version));
    const value = asStored(version);
    if (value) values.push({ key: keyOf(version), value, modRevision: version.revision });
  }
  return { revision, values: values.sort((one, other) => (one.key < other.key ? -1 : 1)), encrypted };
}

/** The JSON without the resourceVersion that the registry log has added; `undefined` for what is no readable object. */
function asStored(version: ObjectVersion): Uint8Array | undefined {
  if (isEncrypted(version.object)) return undefined;
  const bytes = Buffer.from(version.object.buffer, version.object.byteOffset, version.object.length);
  const splice = resourceVersionSplice(bytes, version.revision);
  if (splice && bytes.toString('latin1', splice.at, splice.at + splice.field.length) === splice.field) {
    return Buffer.concat([bytes.subarray(0, splice.at), bytes.subarray(splice.at + splice.field.length)]);
  }
  return objectOf(version) && encodeObject(decodeObject(bytes));
}

function positionOf(values: readonly StoredValue[], key: string): number {
  let [low, high] = [0, values.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((values[middle]?.key ?? '') < key) low = middle + 1;
    else high = middle;
  }
  return low;
}
