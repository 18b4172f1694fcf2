import './lanes.css';
import { useRef } from 'preact/hooks';
import type { Timeline } from '../../src/timeline/protocol.ts';
import { useFeed } from '../connection/index.ts';
import { Checkbox, countText, Empty, Loaded, Page } from '../design/index.ts';
import { position } from '../history/travel.ts';
import { param, type Query, SystemSwitch, setParams, showsSystem, useCommands } from '../navigation/index.ts';
import { toneTitles } from '../objects/status.tsx';
import { Lanes } from './lanes.tsx';
import { placeOf } from './ruler.tsx';

export function TimelineView() {
  const [namespace = '', kind = '', search = '', owner = ''] = ['namespace', 'kind', 'q', 'owner'].map(param);
  const [from, to, page = 0] = ['from', 'to', 'page'].map(numberParam);
  const failing = param('failing') !== undefined;
  const filter = { namespace, kind, search, owner, failing, system: showsSystem() };
  const timeline = useFeed('timeline.lanes', { ...filter, from, to, page });
  const input = useRef<HTMLInputElement>(null);
  useCommands([{ group: 'Timeline', title: 'Filter', keys: '/', run: () => input.current?.focus() }]);
  return (
    <Page
      title="Timeline"
      subtitle="The states of each object. Long waits are compressed."
      actions={timeline.data && <Zoom {...timeline.data} />}
    >
      <div class="row">
        <input
          ref={input}
          class="input"
          type="search"
          aria-label="Filter"
          placeholder="Filter by name or owner"
          value={search}
          onInput={({ currentTarget }) => setFilter({ q: currentTarget.value })}
        />
        <Choice label="Namespace" value={namespace} choices={timeline.data?.namespaces} />
        <Choice label="Kind" value={kind} choices={timeline.data?.kinds} />
        <Checkbox
          label="Only with failures"
          checked={failing}
          onChange={() => setFilter({ failing: failing ? undefined : 1 })}
        />
        <SystemSwitch />
        {owner !== '' && (
          <button type="button" class="button" onClick={() => setFilter({ owner: undefined })}>
            Show all owners
          </button>
        )}
      </div>
      <Loaded remote={timeline}>
        {(data) =>
          data.matches === 0 ? (
            <Empty title="No matching objects">Try another filter.</Empty>
          ) : (
            <>
              <Lanes key={data.page} timeline={data} />
              <Footer {...data} />
            </>
          )
        }
      </Loaded>
    </Page>
  );
}

function Choice({ label, value, choices = [] }: { label: string; value: string; choices?: readonly string[] }) {
  const name = label.toLowerCase();
  return (
    <select
      class="input lanes-choice"
      aria-label={label}
      value={value}
      onChange={({ currentTarget }) => setFilter({ [name]: currentTarget.value })}
    >
      <option value="">All {name}s</option>
      {[...new Set([...choices, value])].filter(Boolean).map((choice) => (
        <option key={choice}>{choice}</option>
      ))}
    </select>
  );
}

function Zoom({ stops, earlier }: Timeline) {
  /** To about half of the width, around the moment. */
  const zoomIn = (): void => {
    const middle = Math.max(20, Math.min(70, placeOf(stops, position.peek()) ?? 100));
    const from = stops.findLast(({ left }) => left <= middle - 20)?.revision;
    setFilter({ from, to: stops.find(({ left }) => left >= middle + 20)?.revision ?? param('to') });
  };
  const isZoomed = (param('from') ?? param('to')) !== undefined;
  return (
    <>
      {earlier !== undefined && (
        <button type="button" class="button" onClick={() => setFilter({ from: undefined, to: earlier })}>
          Earlier
        </button>
      )}
      <button type="button" class="button" title="Around the selected moment" onClick={zoomIn}>
        Zoom in
      </button>
      <button
        type="button"
        class="button"
        disabled={!isZoomed}
        onClick={() => setFilter({ from: undefined, to: undefined })}
      >
        Reset zoom
      </button>
    </>
  );
}

function Footer({ matches, page, pages, marksOmitted }: Timeline) {
  const turn = (title: string, to: number) => (
    <button type="button" class="button" disabled={to < 0 || to >= pages} onClick={() => setParams({ page: to })}>
      {title}
    </button>
  );
  return (
    <div class="row lanes-footer">
      {Object.entries(toneTitles).map(([tone, title]) => (
        <span key={tone} class={`lanes-bar ${tone}`}>
          {title}
        </span>
      ))}
      <span class="spacer" />
      <span class="muted">
        {countText(matches, 'object')}
        {pages > 1 && `, page ${page + 1} of ${pages}`}
        {marksOmitted > 0 && `; zoom in for ${countText(marksOmitted, 'older mark')}`}
      </span>
      {pages > 1 && turn('Previous page', page - 1)}
      {pages > 1 && turn('Next page', page + 1)}
    </div>
  );
}

function setFilter(query: Query): void {
  setParams({ ...query, page: undefined });
}

function numberParam(name: string): number | undefined {
  return /^\d{1,15}$/.test(param(name) ?? '') ? Number(param(name)) : undefined;
}
