import { useRef } from 'preact/hooks';
import type { ChangePage } from '../../src/history/change-log.ts';
import type { OperationMark } from '../../src/history/operation-marks.ts';
import type { Write } from '../../src/history/writes.ts';
import { useFeed } from '../connection/index.ts';
import { Badge, Checkbox, Empty, Loaded, Page, timeText } from '../design/index.ts';
import {
  href,
  moment,
  param,
  SystemSwitch,
  setParams,
  showsSystem,
  useCommands,
  whyHref,
} from '../navigation/index.ts';
import { Fields } from './fields.tsx';
import { RoutineSwitch, TypeBadge, Writer, WrittenObject } from './write-parts.tsx';

/** These replace objects, though no request of a user writes them. */
const replacingKinds = new Set(['restore', 'import']);

export function ChangesView() {
  const input = useRef<HTMLInputElement>(null);
  const search = param('q') ?? '';
  const byUsers = param('by') === 'users';
  const page = useFeed('history.changes', {
    at: moment.value,
    all: !byUsers && param('all') !== undefined,
    system: showsSystem(),
    byUsers,
    search,
  });
  useCommands([{ group: 'Changes', title: 'Filter', keys: '/', run: () => input.current?.focus() }]);
  const actions = (
    <>
      {!byUsers && <SystemSwitch />}
      {!byUsers && <RoutineSwitch />}
      <Checkbox
        label="Controllers"
        title="Also the writes of controllers, the scheduler and kubelets"
        checked={!byUsers}
        onChange={() => setParams({ by: byUsers ? undefined : 'users' })}
      />
      <input
        ref={input}
        class="input"
        type="search"
        size={26}
        aria-label="Filter"
        placeholder="Filter by object or writer"
        value={search}
        onInput={({ currentTarget }) => setParams({ q: currentTarget.value })}
      />
    </>
  );
  const subtitle = `${byUsers ? 'What users changed' : 'Writes and who made them'}, newest first.`;
  return (
    <Page title="Changes" subtitle={subtitle} actions={actions}>
      <Loaded remote={page}>{(data) => <ChangeTable {...data} byUsers={byUsers} />}</Loaded>
    </Page>
  );
}

function ChangeTable({ writes, older, byUsers }: ChangePage & { readonly byUsers: boolean }) {
  const newest = moment.value === 'live' ? Number.POSITIVE_INFINITY : moment.value;
  // Which objects an operation has touched is not known here, so a filter hides none.
  const operations = (useFeed('history.operations', {}).data ?? []).filter(
    ({ kind, revision }) => replacingKinds.has(kind) && revision < newest && revision >= (older ?? 0),
  );
  // An operation begins after the write of its revision.
  const rows = [...operations.toReversed(), ...writes].sort((one, other) => other.revision - one.revision);
  const olderLink = older !== undefined && (
    <a
      class="button"
      href={href(['changes'], {
        at: older,
        by: param('by'),
        q: param('q'),
        all: param('all'),
        system: param('system'),
      })}
    >
      Older changes
    </a>
  );
  if (rows.length === 0) {
    return (
      <Empty title="No matching changes">
        <div class="stack">
          {older === undefined ? 'Try another filter, or a later moment.' : `Searched back to revision ${older + 1}.`}
          {byUsers && ' Check Controllers to see what the cluster did by itself.'}
          {olderLink}
        </div>
      </Empty>
    );
  }
  return (
    <div class="card history-scroll">
      <table class="table changes">
        <thead>
          <tr>
            <th class="changes-time">Time</th>
            <th class="changes-type">Change</th>
            <th>Object</th>
            <th class="changes-writer">By</th>
            <th class="changes-why">Cause</th>
          </tr>
        </thead>
        <tbody>
          {rows.map((row) =>
            'text' in row ? <OperationRow key={row.id} {...row} /> : <WriteRow key={row.revision} write={row} />,
          )}
        </tbody>
      </table>
      {olderLink && <div class="history-more">{olderLink}</div>}
    </div>
  );
}

function WriteRow({ write }: { readonly write: Write }) {
  return (
    <tr>
      <td class="number">
        {timeText(write.timeMs)} <span class="muted changes-revision">#{write.revision}</span>
      </td>
      <td>
        <TypeBadge type={write.type} />
      </td>
      <td>
        <WrittenObject write={write} />
        <Fields of={write} at={write.revision} max={write.isUserRequest ? 2 : 1} />
      </td>
      <td>
        <Writer write={write} />
      </td>
      <td>
        <a href={whyHref(write, { at: write.revision })}>Why</a>
      </td>
    </tr>
  );
}

function OperationRow({ timeMs, kind, text, user, revision }: OperationMark) {
  return (
    <tr>
      <td class="number">{timeText(timeMs)}</td>
      <td>
        <Badge tone="warn">{kind}</Badge>
      </td>
      <td>{text}</td>
      <td class="truncate">{user}</td>
      <td>
        <a href={href(['diff'], { from: revision })}>Diff</a>
      </td>
    </tr>
  );
}
