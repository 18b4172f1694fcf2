import type { ApiObject } from '@orrery/api/objects';
import { type History, maskSecrets, type ObjectVersion, objectOf, refOf } from '@orrery/history';
import { errorMessage, type Host, type Milliseconds } from '@orrery/runtime';
import { actionsOf } from './editing/actions.ts';
import { outcomeOf } from './problem.ts';
import type { ObjectAddress, ObjectState } from './protocol.ts';
import type { RowPrinter } from './rows/row.ts';
import type { LiveObjects } from './sources/live-objects.ts';
import { mirror } from './sources/mirror.ts';
import type { PastMoment } from './sources/past-objects.ts';

type Known = Pick<ObjectState, 'deleted' | 'createdAt' | 'encrypted' | 'problem'> & { readonly object?: ApiObject };

export interface LiveObjectOptions {
  readonly live: LiveObjects;
  /** Finds an object that was deleted earlier. `undefined` for users who may not read it. */
  readonly history: History | undefined;
  readonly host: Pick<Host, 'clock' | 'timers'>;
  readonly signal: AbortSignal;
  changed(): void;
}

/** Watches one object. The result gives its state, which is `undefined` until it is known. */
export async function watchObject(address: ObjectAddress, options: LiveObjectOptions) {
  const { live, history, host, signal, changed } = options;
  const { printer, lister } = await live.reader(address.kind, address.namespace);
  const { kind } = printer;
  const actions = await actionsOf(live.api, kind, address);
  let known: Known | undefined;
  const show = (next: Known) => {
    known = next;
    changed();
  };
  /** A user who may not list may still get. */
  const lookUp = async (before = known) => {
    const found = await outcomeOf(async (): Promise<Known> => {
      const object = await live.api.get<ApiObject>(kind, address);
      if (object) return { object };
      if (before?.object) return { object: before.object, deleted: before.deleted ?? {} };
      const last = history && (await outcomeOf(() => deletion(history, { ...address, ...kind })));
      return (last && !last.problem && last.value) || {};
    });
    if (known === before) show(found.problem ? { problem: found.problem } : found.value);
  };
  const crashed = (error: unknown) => show({ problem: { reason: 'internal', message: errorMessage(error) } });
  mirror<ApiObject>(
    lister,
    host.timers,
    {
      kind,
      namespace: address.namespace,
      fieldSelector: `metadata.name=${address.name.replace(/[\\,=]/g, '\\$&')}`,
      project: (object) => object,
      listed: (objects) => {
        const object = objects.find(({ metadata }) => metadata.name === address.name);
        if (object) show({ object });
        else lookUp().catch(crashed);
      },
      changed: (object, deleted) =>
        show({ object, deleted: deleted ? { revision: Number(object.metadata.resourceVersion) } : undefined }),
      failed: (problem) => {
        if (problem.reason === 'forbidden') lookUp().catch(crashed);
        else show({ ...known, problem });
      },
    },
    signal,
  ).catch(crashed);
  return () => known && stateOf(printer, known, known.deleted ? {} : actions, host.clock.now());
}

export async function pastObject(moment: PastMoment, address: ObjectAddress): Promise<ObjectState> {
  const { history, revision, nowMs } = moment;
  const printer = await moment.printer(address.kind);
  const ref = refOf({ ...address, ...printer.kind });
  const [version] = await history.objectsAt(revision, ref);
  const known = version ? parsed(version) : await deletion(history, ref, revision);
  const [next] = known ? [] : await history.changes({ ...ref, after: revision, limit: 1 });
  return stateOf(printer, known ?? { createdAt: next?.revision }, {}, nowMs);
}

async function deletion(history: History, ref: Omit<ObjectVersion, 'revision' | 'object'>, upTo?: number) {
  const [last] = await history.changes({ ...refOf(ref), upTo, limit: 1, newestFirst: true });
  return last?.type === 'DELETED' ? { ...parsed(last), deleted: { revision: last.revision } } : undefined;
}

function parsed(version: ObjectVersion): Known {
  const object = objectOf(version);
  return object ? { object } : { encrypted: true };
}

function stateOf(printer: RowPrinter, known: Known, actions: ObjectState['actions'], nowMs: Milliseconds): ObjectState {
  const { kind, columns } = printer;
  const { object, ...rest } = known;
  if (!object) return { ...rest, kind, tone: 'none', status: '', facts: [], actions: {} };
  const row = printer.row(object, nowMs);
  const { cells } = printer.shown(row, nowMs);
  const facts = columns
    .map(({ name }, index) => [name, cells[index] ?? ''] as const)
    .filter(([name]) => name !== 'Name');
  const { tone, status } = known.deleted ? ({ tone: 'done', status: 'Deleted' } as const) : row;
  return { ...rest, kind, object: maskSecrets(kind, object), tone, status, facts, actions };
}
