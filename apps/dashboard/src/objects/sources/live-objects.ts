import { CustomResourceDefinition, isForbidden } from '@orrery/api/objects';
import type { RestApiClient } from '@orrery/client';
import { errorMessage, type Host, type Timer } from '@orrery/runtime';
import type { UserApi } from '../../endpoint/index.ts';
import { ProblemError } from '../problem.ts';
import type { Kind } from '../protocol.ts';
import type { Row, RowPrinter } from '../rows/row.ts';
import { RowStore } from '../rows/row-store.ts';
import { kindsOf, printerOf, unknownKind } from './kinds.ts';
import { type Lister, mirror } from './mirror.ts';
import { servedTables } from './served-tables.ts';

interface Reader {
  readonly printer: RowPrinter;
  readonly lister: Lister;
}

interface LiveRows {
  readonly reader: Reader;
  readonly store: RowStore;
  readonly listeners: Set<() => void>;
  readonly stop: AbortController;
  linger?: Timer;
}

/** A list that nobody looks at is kept so long: scrolling and sorting subscribe again, and users come back from an object. */
const lingerMs = 30_000;
/** When there are so many, the unused ones are released at once. */
const listsMax = 96;
const discoveryAgeMaxMs = 2000;

/** The objects as one user sees them now: everything is read with that user's permissions. */
export class LiveObjects {
  readonly api: RestApiClient;
  private readonly lists = new Map<string, LiveRows>();
  private discovery: { readonly kinds: Promise<Kind[]>; readonly expiry: Timer } | undefined;

  constructor(
    private readonly user: UserApi,
    private readonly host: Pick<Host, 'clock' | 'timers'>,
  ) {
    this.api = user.client;
  }

  kinds(): Promise<Kind[]> {
    this.discovery ??= {
      kinds: this.api.discover().then(({ resources }) => kindsOf(resources)),
      expiry: this.host.timers.after(discoveryAgeMaxMs, () => this.forgetKinds()),
    };
    return this.discovery.kinds;
  }

  async kind(id: string): Promise<Kind> {
    const find = async () => (await this.kinds()).find((kind) => kind.id === id);
    const known = await find();
    if (known) return known;
    this.forgetKinds();
    const kind = await find();
    if (!kind) throw unknownKind(id, '');
    return kind;
  }

  /** The printer is for the objects of that lister. */
  async reader(kindId: string, namespace: string): Promise<Reader> {
    const kind = await this.kind(kindId);
    if (!kind.custom) return { printer: await printerOf(kind), lister: this.api };
    const definition = await this.api.get(CustomResourceDefinition, { namespace: '', name: kindId }).catch((error) => {
      if (!isForbidden(error)) throw error;
    });
    if (definition) return { printer: await printerOf(kind, definition), lister: this.api };
    return servedTables(this.user.raw, this.host.timers, kind, kind.namespaced ? namespace : '');
  }

  /** Calls `changed` after each change until `signal` aborts. `namespace` is empty for all. */
  async rows(kindId: string, namespace: string, changed: () => void, signal: AbortSignal): Promise<RowStore> {
    const key = `${kindId} ${namespace}`;
    const reader = this.lists.get(key)?.reader ?? (await this.reader(kindId, namespace));
    signal.throwIfAborted();
    const list = this.lists.get(key) ?? this.start(key, reader, reader.printer.kind.namespaced ? namespace : '');
    list.linger?.cancel();
    list.listeners.add(changed);
    const leave = () => {
      list.listeners.delete(changed);
      if (list.listeners.size > 0 || list.stop.signal.aborted) return;
      if (list.store.problem) this.release(key);
      else list.linger = this.host.timers.after(lingerMs, () => this.release(key));
    };
    signal.addEventListener('abort', leave, { once: true });
    return list.store;
  }

  close(): void {
    this.forgetKinds();
    for (const key of this.lists.keys()) this.release(key);
  }

  private start(key: string, reader: Reader, namespace: string): LiveRows {
    const { printer, lister } = reader;
    this.makeRoom();
    const store = new RowStore(printer);
    const list: LiveRows = { reader, store, listeners: new Set(), stop: new AbortController() };
    this.lists.set(key, list);
    const update = (loading: boolean, problem: RowStore['problem']) => {
      store.loading = loading;
      store.problem = problem;
      for (const listener of list.listeners) listener();
    };
    mirror<Row>(
      lister,
      this.host.timers,
      {
        kind: printer.kind,
        namespace,
        project: (object) => printer.row(object, this.host.clock.now()),
        listed: (rows, complete) => {
          store.replace(rows);
          update(!complete, undefined);
        },
        changed: (row, deleted) => {
          store.set(row.key, deleted ? undefined : row);
          update(false, undefined);
        },
        failed: (problem) => {
          if (problem.reason === 'forbidden') store.replace([]);
          update(false, problem);
        },
      },
      list.stop.signal,
    ).catch((error) => update(false, { reason: 'internal', message: errorMessage(error) }));
    return list;
  }

  private forgetKinds(): void {
    this.discovery?.expiry.cancel();
    this.discovery = undefined;
  }

  private makeRoom(): void {
    if (this.lists.size < listsMax) return;
    for (const [key, { listeners }] of this.lists) if (listeners.size === 0) this.release(key);
    if (this.lists.size >= listsMax)
      throw new ProblemError({ reason: 'invalid', message: `More than ${listsMax} lists are open. Close some tabs.` });
  }

  private release(key: string): void {
    const list = this.lists.get(key);
    list?.linger?.cancel();
    list?.stop.abort();
    this.lists.delete(key);
  }
}
