import type { ExperimentDetails, Experiments } from '../../src/experiments/experiment-views.ts';
import { useCall, useFeed } from '../connection/index.ts';
import { Badge, dayText, durationText, Empty, Loaded, Page, type Tone, timeText } from '../design/index.ts';
import { href, moment, nowMs, objectHref, param, path } from '../navigation/index.ts';
import './experiments.css';
import { Story, Timeline } from './timeline.tsx';

const tones: Readonly<Record<string, Tone>> = { Passed: 'ok', Failed: 'bad', Inconclusive: 'warn', Running: 'info' };

export function ExperimentsView() {
  const name = path.value[1] || undefined;
  const run = param('run') || undefined;
  const at = moment.value;
  const live = useFeed('experiments.live', at === 'live' ? { name, run } : undefined);
  const past = useCall('experiments.past', at === 'live' ? undefined : { name, run, revision: at });
  return (
    <Page title="Experiments" subtitle="Faults are injected while probes check that the cluster stays steady.">
      <Loaded remote={at === 'live' ? live : past}>
        {(found) =>
          found.rows.length > 0 ? <List {...found} name={name} /> : <NoExperiments isLive={at === 'live'} />
        }
      </Loaded>
    </Page>
  );
}

function NoExperiments({ isLive }: { isLive: boolean }) {
  if (!isLive) return <Empty title="No experiments">No experiment had begun at this moment.</Empty>;
  return (
    <Empty title="No experiments yet">
      <p>Run a built-in experiment or your own:</p>
      <pre class="experiment-commands">orrery chaos run scheduler-gone</pre>
    </Empty>
  );
}

function List({ rows, history, chosen, name }: Experiments & { name: string | undefined }) {
  return (
    <div class="experiments">
      <nav class="experiment-list" aria-label="Experiments">
        {rows.map((row) => (
          <a
            key={row.name}
            href={href(['experiments', row.name])}
            aria-current={row.name === chosen?.name ? 'page' : undefined}
          >
            <strong class="truncate">{row.name}</strong>
            <Badge tone={tones[row.phase]}>{row.phase}</Badge>
            <span class="muted">{row.question}</span>
          </a>
        ))}
      </nav>
      {chosen ? (
        <Details experiment={chosen} history={history} />
      ) : (
        <Empty title="Not found">There is no {name ? `Experiment ${name}` : 'such run'} at this moment.</Empty>
      )}
    </div>
  );
}

function Details({ experiment, history }: { experiment: ExperimentDetails; history: Experiments['history'] }) {
  const { name, question, phase, reason, runs, schedule, dueMs, result, run } = experiment;
  const facts = [
    runs > 0 && `run ${runs}`,
    run && `by ${run.user}`,
    result &&
      Math.abs(result.from) < 8e15 &&
      `at ${timeText(run?.timeMs ?? result.from)} for ${durationText(result.to - result.from)}`,
    result && `seed ${result.seed}`,
    schedule && `schedule ${schedule}`,
    dueMs !== undefined && phase !== 'Running' && `next run on ${dayText(dueMs)} at ${timeText(dueMs)}`,
  ];
  const isEarly = dueMs !== undefined && dueMs > nowMs.value;
  const pending = isEarly ? 'It waits for its schedule.' : 'It waits for orrery chaos controller.';
  const waiting = phase === 'Running' ? 'The timeline appears with the verdict.' : pending;
  return (
    <article class="experiment card">
      <div class="row">
        <h2>{name}</h2>
        <span class="muted spacer">{facts.filter(Boolean).join(', ')}</span>
        {!run && (
          <a href={objectHref({ group: 'chaos.orrery.local', resource: 'experiments', namespace: '', name })}>
            Open the object
          </a>
        )}
      </div>
      <p>{question}</p>
      <p class={`experiment-verdict ${tones[phase] ?? ''}`}>
        <strong>{phase}.</strong> {reason || waiting}
      </p>
      {result ? (
        <>
          {Array.isArray(result.problems) && (
            <>
              <h3 class="eyebrow">Problems in the cluster</h3>
              {result.problems.map(String).map((text) => (
                <p key={text}>{text}</p>
              ))}
            </>
          )}
          <h3 class="eyebrow">Timeline</h3>
          <Timeline result={result} />
          {result.lesson && <p class="muted">{String(result.lesson)}</p>}
          <h3 class="eyebrow">What happened</h3>
          <Story result={result} />
        </>
      ) : (
        <>
          <Plan title="Faults" lines={experiment.faults} />
          <Plan title="Probes" lines={experiment.probes} />
        </>
      )}
      {history.length > 1 && <Runs history={history} chosen={experiment.id} />}
    </article>
  );
}

function Runs({ history, chosen }: Pick<Experiments, 'history'> & { chosen: string | undefined }) {
  return (
    <>
      <h3 class="eyebrow">Runs</h3>
      <nav class="experiment-list" aria-label="Runs">
        {history.map(({ id, name, phase, finishedAt }) => {
          const endMs = Date.parse(finishedAt ?? '');
          return (
            <a
              key={id ?? ''}
              href={href(['experiments', name], { run: id })}
              aria-current={id === chosen ? 'page' : undefined}
            >
              <span>{Number.isNaN(endMs) ? 'not ended' : `ended at ${timeText(endMs)}`}</span>
              <Badge tone={tones[phase]}>{phase}</Badge>
            </a>
          );
        })}
      </nav>
    </>
  );
}

function Plan({ title, lines }: { title: string; lines: readonly string[] }) {
  return (
    <>
      <h3 class="eyebrow">{title}</h3>
      <pre class="experiment-commands">{lines.join('\n')}</pre>
    </>
  );
}
