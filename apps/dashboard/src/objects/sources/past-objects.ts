import type { ApiObject, CustomResourceDefinition } from '@orrery/api/objects';
import { checkedRevision, type History, type ObjectVersion, objectOf, type Span } from '@orrery/history';
import { BoundedMap, type Milliseconds, type Timer, type Timers } from '@orrery/runtime';
import type { Kind } from '../protocol.ts';
import { type Row, type RowPrinter, rowKey } from '../rows/row.ts';
import { RowStore } from '../rows/row-store.ts';
import { printerOf, storedKinds, unknownKind } from './kinds.ts';

interface PastRows {
  readonly store: RowStore;
  /** What the store shows. `undefined` before it is loaded and while it moves. */
  revision: number | undefined;
}

/** Enough for the kinds of one search or owner tree. */
const storesMax = 64;
/** Up to so many changes are applied to a list; after more it is loaded again. */
const stepChangesMax = 500;
/** Going back takes one query for each changed object. */
const stepBackObjectsMax = 20;
/** The dashboard may share its process with the control plane. */
const rowsPerTurn = 500;
const idleMaxMs = 120_000;
const definitions = { group: 'apiextensions.k8s.io', resource: 'customresourcedefinitions' };

/** The objects of the past. Lists are kept, and moved from one revision to the next. */
export class PastObjects {
  private readonly stores = new BoundedMap<string, PastRows>(storesMax);
  private turn: Promise<unknown> = Promise.resolve();

  private release: Timer | undefined;

  constructor(
    private readonly history: History,
    private readonly timers: Timers,
  ) {}

  /** Reads one at a time, since they move the same stores. `session` ends the caller's interest in them. */
  at<T>(revision: number, session: AbortSignal, read: (moment: PastMoment) => Promise<T>): Promise<T> {
    this.release?.cancel();
    this.release = this.timers.after(idleMaxMs, this.clear);
    session.addEventListener('abort', this.clear, { once: true });
    const result = this.turn.then(async () => {
      const span = await this.history.span();
      const [last] = await this.history.changes({ upTo: checkedRevision(span, revision), limit: 1, newestFirst: true });
      return read(
        new PastMoment(this.history, this.timers, this.stores, span, revision, last?.timeMs ?? span.first.timeMs),
      );
    });
    this.turn = Promise.allSettled([result]);
    return result;
  }

  private readonly clear = (): void => {
    this.release?.cancel();
    this.stores.clear();
  };
}

export class PastMoment {
  constructor(
    readonly history: History,
    private readonly timers: Timers,
    private readonly stores: BoundedMap<string, PastRows>,
    private readonly span: Span,
    readonly revision: number,
    readonly nowMs: Milliseconds,
  ) {}

  async kinds(): Promise<Kind[]> {
    return storedKinds(await this.definitions());
  }

  async printer(kindId: string): Promise<RowPrinter> {
    return (await this.resolve(kindId)).printer();
  }

  async get({ group, resource }: Kind, namespace: string, name: string): Promise<ApiObject | undefined> {
    const [version] = await this.history.objectsAt(this.revision, { group, resource, namespace, name });
    return version && objectOf(version);
  }

  /** `namespace` is empty for all. */
  async rows(kindId: string, wanted: string): Promise<RowStore> {
    const { kind, generation, printer } = await this.resolve(kindId);
    const namespace = kind.namespaced ? wanted : '';
    const key = `${kindId} ${generation} ${namespace}`;
    const rows = this.stores.use(key) ?? { store: new RowStore(await printer()), revision: undefined };
    this.stores.set(key, rows);
    const from = rows.revision;
    rows.revision = undefined;
    const selection = { group: kind.group, resource: kind.resource, ...(namespace !== '' && { namespace }) };
    if (from !== this.revision && !(await this.step(rows.store, selection, from))) {
      const versions = await this.history.objectsAt(this.revision, selection);
      const printed: Row[] = [];
      for (const version of versions) {
        printed.push(this.rowOf(rows.store, version));
        if (printed.length % rowsPerTurn === 0) await new Promise<void>((resolve) => this.timers.soon(resolve));
      }
      rows.store.replace(printed);
      rows.store.loading = false;
    }
    rows.revision = this.revision;
    return rows.store;
  }

  /** Returns whether the changes in between were few, and all recorded. */
  private async step(store: RowStore, selection: object, from: number | undefined): Promise<boolean> {
    if (from === undefined) return false;
    const [after, upTo] = [Math.min(from, this.revision), Math.max(from, this.revision)];
    const hasGap = this.span.gaps.some((gap) => gap.after.revision < upTo && gap.before.revision > after);
    if (hasGap || after < this.span.first.revision) return false;
    const changes = await this.history.changes({ ...selection, after, upTo, limit: stepChangesMax });
    const newest = new Map(changes.map((change) => [rowKey(change), change]));
    const isForward = from < this.revision;
    if (changes.length === stepChangesMax || (!isForward && newest.size > stepBackObjectsMax)) return false;
    for (const [key, change] of newest) {
      const { namespace, name } = change;
      const current = change.type === 'DELETED' ? [] : [change];
      const [version] = isForward
        ? current
        : await this.history.objectsAt(this.revision, { ...selection, namespace, name });
      store.set(key, version && this.rowOf(store, version));
    }
    return true;
  }

  private rowOf(store: RowStore, version: ObjectVersion): Row {
    const known = store.get(rowKey(version));
    if (known?.resourceVersion === String(version.revision)) return known;
    const object = objectOf(version);
    if (object) return store.printer.row(object, this.nowMs);
    return store.printer.encryptedRow(version.namespace, version.name, version.revision);
  }

  private async resolve(kindId: string) {
    const named = (kinds: Kind[]) => kinds.find(({ id }) => id === kindId);
    const builtIn = named(storedKinds([]));
    const custom = builtIn ? [] : await this.definitions(kindId);
    const kind = builtIn ?? named(storedKinds(custom));
    if (!kind) throw unknownKind(kindId, ` at revision ${this.revision}`);
    const [definition] = custom;
    const generation = definition ? `${definition.metadata.uid}/${definition.metadata.generation}` : '';
    return { kind, generation, printer: () => printerOf(kind, definition) };
  }

  private async definitions(name?: string): Promise<CustomResourceDefinition[]> {
    const versions = await this.history.objectsAt(this.revision, {
      ...definitions,
      ...(name && { namespace: '', name }),
    });
    return versions.flatMap((version) => (objectOf(version) as CustomResourceDefinition | undefined) ?? []);
  }
}
