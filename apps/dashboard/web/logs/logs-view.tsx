import { useEffect, useRef, useState } from 'preact/hooks';
import type { InputOf } from '../connection/index.ts';
import { Checkbox, countText, Empty, Loaded, Page, sentence } from '../design/index.ts';
import { href, moment, nowMs, param, setParams, useCommands } from '../navigation/index.ts';
import { FoundList } from './found-list.tsx';
import { type Found, type ShownLine, useFoundLines } from './use-found-lines.ts';
import './logs.css';

/** The parameter in the address, the label, and an example. */
type Field = readonly [name: string, label: string, example: string];

const podFields: readonly Field[] = [
  ['namespace', 'Namespace', 'all'],
  ['selector', 'Labels', 'all, or app=web'],
  ['pod', 'Pod', 'all'],
  ['container', 'Container', 'all'],
];
const serviceFields: readonly Field[] = [['service', 'Service', 'all']];
const commonFields: readonly Field[] = [
  ['node', 'Node', 'all'],
  ['since', 'Since', '10m, or a time'],
  ['until', 'Until', 'now'],
];

export function LogsView() {
  const box = useRef<HTMLInputElement>(null);
  const query = queryOfAddress();
  const remote = useFoundLines(query);
  // What was there when the user stopped following.
  const [held, setHeld] = useState<readonly ShownLine[] | undefined>(undefined);
  useEffect(() => setHeld(undefined), [JSON.stringify(query)]);
  const follow = (isOn: boolean): void => setHeld(isOn ? undefined : remote.data?.lines);
  useCommands([
    { group: 'Logs', title: 'Search the logs', keys: '/', run: () => box.current?.select() },
    { group: 'Logs', title: 'Follow or hold', keys: 'f', run: () => box.current?.form?.follow.click() },
  ]);
  const fields = [...(query.origin === 'pods' ? podFields : serviceFields), ...commonFields];
  return (
    <Page title="Logs" subtitle="Recent lines from every node, deleted pods included.">
      <form class="logs-form" aria-label="Search" onSubmit={(event) => event.preventDefault()}>
        <div class="row">
          <select
            class="input"
            aria-label="Logs of"
            value={query.origin}
            onChange={({ currentTarget }) => setParams({ of: currentTarget.value === 'pods' ? '' : 'services' })}
          >
            <option value="pods">Pods</option>
            <option value="services">Orrery's services</option>
          </select>
          <input
            ref={box}
            class="input logs-search"
            type="search"
            aria-label="Search the logs"
            placeholder={
              param('regex') ? 'A regular expression, such as (?i)error|status=5\\d\\d' : 'Text, in any case'
            }
            value={param('q') ?? ''}
            onInput={({ currentTarget }) => setParams({ q: currentTarget.value })}
          />
          <Checkbox
            label="Regular expression"
            checked={Boolean(param('regex'))}
            onChange={(isChecked) => setParams({ regex: isChecked ? 'true' : '' })}
          />
          <Checkbox
            label="Follow"
            name="follow"
            checked={!held && !query.until}
            disabled={Boolean(query.until)}
            onChange={follow}
          />
        </div>
        <div class="logs-fields">
          {fields.map(([name, label, example]) => (
            <label key={name}>
              <span class="eyebrow">{label}</span>
              <input
                class="input"
                spellcheck={false}
                placeholder={example}
                value={param(name) ?? ''}
                onInput={({ currentTarget }) => setParams({ [name]: currentTarget.value })}
              />
            </label>
          ))}
        </div>
      </form>
      <Loaded remote={remote}>
        {(found) => (
          <Result
            found={{ ...found, lines: held ?? found.lines }}
            query={query}
            isFollowing={!held}
            hold={() => query.until || follow(false)}
          />
        )}
      </Loaded>
    </Page>
  );
}

interface ResultProps {
  readonly found: Found;
  readonly query: InputOf<'logs.search'>;
  readonly isFollowing: boolean;
  hold(): void;
}

function Result({ found: { lines, hasMore, problems }, query, isFollowing, hold }: ResultProps) {
  const names = ['of', 'q', 'regex', ...[...podFields, ...serviceFields, ...commonFields].map(([name]) => name)];
  const address = Object.fromEntries(names.map((name) => [name, param(name)]));
  const oldest = lines[0]?.time;
  const isFiltered = Object.entries(query).some(([name, value]) => name !== 'origin' && value);
  return (
    <>
      {problems.map((problem) => (
        <p key={problem} class="logs-problem" role="alert">
          {sentence(problem)}
        </p>
      ))}
      {lines.length === 0 ? (
        <Empty title={isFiltered ? 'No matching lines' : 'No lines yet'}>
          {isFiltered ? 'Try fewer filters. Each node keeps only its newest lines.' : 'They appear as they are logged.'}
        </Empty>
      ) : (
        <>
          <div class="row logs-summary">
            <span class="muted">{`${hasMore ? 'The last ' : ''}${countText(lines.length, 'line')}`}</span>
            {hasMore && oldest !== query.until && (
              <a href={href(['logs'], { ...address, until: oldest })}>Older lines</a>
            )}
          </div>
          <FoundList lines={lines} marked={query.text ?? ''} isFollowing={isFollowing} leave={hold} />
        </>
      )}
    </>
  );
}

function queryOfAddress(): InputOf<'logs.search'> {
  const given = (name: string) => param(name)?.trim() || undefined;
  // In the past, the slider's moment is the end.
  const end = moment.value === 'live' ? undefined : new Date(nowMs.value).toISOString();
  const common = {
    ...(param('regex') ? { regex: param('q') } : { text: param('q') }),
    ...{ node: given('node'), since: given('since'), until: given('until') ?? end },
  };
  if (param('of') === 'services') return { ...common, origin: 'services', service: given('service') };
  const [namespace, labelSelector, pod, container] = podFields.map(([name]) => given(name));
  return { ...common, origin: 'pods', namespace, labelSelector, pod, container };
}
