import { type ApiObject, type ObjectList, parseExactJson } from '@orrery/api/objects';
import {
  type ApiTransportRequest,
  collectionPath,
  failureOf,
  type ListOptions,
  queryText,
  RestApiClient,
  type WatchEvent,
  type WatchOptions,
} from '@orrery/client';
import type { Timers } from '@orrery/runtime';
import type { UserApi } from '../../endpoint/index.ts';
import { outcomeOf } from '../problem.ts';
import type { Kind } from '../protocol.ts';
import { RowPrinter } from '../rows/row.ts';
import { printerOf } from './kinds.ts';
import type { Lister } from './mirror.ts';

interface Table extends ApiObject {
  readonly columnDefinitions?: readonly { name: string; description?: string; priority?: number }[];
  readonly rows?: readonly { readonly cells: unknown[]; readonly object: ApiObject }[];
}

const accept = 'application/json;as=Table;g=meta.k8s.io;v=v1,application/json';

/**
 * Lets the API server print a kind: one of an extension server, or one whose CRD the user may not read. Of the cells that depend on the time, only Age
 * advances between two writes.
 */
export async function servedTables(raw: UserApi['raw'], timers: Timers, kind: Kind, namespace: string) {
  const asTable = (request: ApiTransportRequest) => ({
    ...request,
    accept,
    path: `${request.path}&includeObject=Object`,
  });
  const get = async (options: ListOptions): Promise<Table> => {
    const { limit, fieldSelector } = options;
    const path =
      collectionPath(kind, options.namespace ?? '') + queryText({ limit, fieldSelector, continue: options.continue });
    const response = await raw.send(asTable({ method: 'GET', path, contentType: '', body: new Uint8Array() }));
    if (response.status >= 300) throw failureOf(response);
    return parseExactJson(Buffer.from(response.body).toString()) as Table;
  };
  const sample = await outcomeOf(() => get({ namespace, limit: 1 }));
  const definitions = sample.problem ? undefined : sample.value.columnDefinitions;
  if (!definitions)
    return {
      printer: await printerOf(kind),
      lister: new RestApiClient(raw, timers, { attemptsMax: 1, exactIntegers: true }),
    };

  const cellsOf = new WeakMap<ApiObject, unknown[]>();
  const objectsOf = ({ rows }: Table) =>
    (rows ?? []).map(({ object, cells }) => {
      cellsOf.set(object, cells);
      return object;
    });
  async function* objectEvents(events: AsyncIterable<WatchEvent<Table>>): AsyncIterable<WatchEvent<ApiObject>> {
    for await (const event of events) {
      if (event.type === 'ERROR' || event.type === 'BOOKMARK') yield event;
      else for (const object of objectsOf(event.object)) yield { type: event.type, object };
    }
  }
  const watcher = new RestApiClient(
    { send: (request) => raw.send(request), open: (request, options) => raw.open(asTable(request), options) },
    timers,
    { exactIntegers: true },
  );
  const lister = {
    async list(_: Kind, options: ListOptions): Promise<ObjectList<ApiObject>> {
      const table = await get(options);
      return { ...table, items: objectsOf(table) };
    },
    watch: async (_: Kind, options: WatchOptions) => objectEvents(await watcher.watch<Table>(kind, options)),
  };
  const { ageOf, humanDuration } = await import('./upstream-columns.ts');
  const printer = new RowPrinter(kind, {
    columns: definitions.map(({ name, description = '', priority = 0 }) => ({ name, description, wide: priority > 0 })),
    cells: (object, nowMs) =>
      definitions.map(({ name }, index) =>
        name === 'Age' ? ageOf(object.metadata.creationTimestamp, nowMs) : cellsOf.get(object)?.[index],
      ),
    duration: humanDuration,
  });
  return { printer, lister: lister as unknown as Lister };
}
