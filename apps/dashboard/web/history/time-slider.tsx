import './time-slider.css';
import type { Moment, Span } from '@orrery/history';
import { isPaused, isRecording, status, useFeed } from '../connection/index.ts';
import { durationText, Icon, type IconName, timeText } from '../design/index.ts';
import { href, moment, navigate, nowMs, param, path, setMoment, useCommands } from '../navigation/index.ts';
import { OperationMarks } from './operation-marks.tsx';
import { isPlaying, position, seek, speed, step, togglePlay } from './travel.ts';

const speeds = [1, 4, 16];

/** Under every view. Its axis is revisions, so a burst of writes gets room and each of them can be reached. */
export function TimeSlider() {
  const { span, isAdmin, hasHistory, nowMs: endMs = 0 } = status.value ?? {};
  if (span) return <Slider span={span} endMs={endMs} />;
  const lacking = isAdmin ? 'history needs the recorder' : 'history is for administrators';
  return (
    <footer class="time time-off muted">
      <Icon name="changes" />
      {hasHistory ? 'Waiting for the recorder…' : `Live only: ${lacking}.`}
    </footer>
  );
}

function Slider({ span, endMs }: { readonly span: Span; readonly endMs: number }) {
  const isLive = moment.value === 'live';
  const end = isRecording.value ? 'End' : 'Live';
  const diffHref = href(['diff'], { from: isLive ? undefined : param('at'), at: undefined });
  const stop = (then: () => unknown) => () => {
    isPlaying.value = false;
    then();
  };
  const [back, forward, toEnd] = [stop(() => step(true)), stop(() => step(false)), stop(() => setMoment('live'))];
  useCommands([
    { group: 'Time', title: 'Previous change', keys: ',', run: back },
    { group: 'Time', title: 'Next change', keys: '.', run: forward },
    { group: 'Time', title: 'Play or pause', keys: 'p', run: togglePlay },
    { group: 'Time', title: `Go to ${end.toLowerCase()}`, keys: 'l', run: toEnd },
    { group: 'Time', title: 'Diff from this moment', keys: 'd', run: () => navigate(diffHref) },
  ]);
  const ago =
    nowMs.value > endMs
      ? 'before a restore'
      : `${durationText(endMs - nowMs.value)} ${isRecording.value ? 'before the end' : 'ago'}`;
  return (
    <footer class={isLive ? 'time' : 'time past'}>
      <div class="time-buttons">
        <Control label="Previous change" icon="previous" onClick={back} />
        <Control
          label={isPlaying.value ? 'Pause' : 'Play'}
          icon={isPlaying.value ? 'pause' : 'play'}
          onClick={togglePlay}
        />
        <Control label="Next change" icon="next" onClick={forward} />
        <button
          type="button"
          class="button quiet number time-speed"
          title="Speed"
          onClick={() => (speed.value = speeds[speeds.indexOf(speed.value) + 1] ?? 1)}
        >
          <span class="visually-hidden">Speed </span>
          {speed.value}×
        </button>
      </div>
      <Track span={span} />
      <div class="time-readout number">
        <strong>{timeText(nowMs.value)}</strong> <span class="muted">#{position.value}</span>
        <div class="muted truncate">UTC, {isLive ? 'now' : ago}</div>
      </div>
      <a class="button" href={diffHref} title="Compare this moment with the newest">
        <Icon name="diff" />
        Diff
      </a>
      <button
        type="button"
        class={isPaused.value ? 'button time-live is-paused' : 'button time-live'}
        aria-pressed={param('at') === undefined}
        onClick={toEnd}
      >
        {isLive && isPaused.value ? 'Paused' : end}
      </button>
    </footer>
  );
}

function Control({ label, icon, onClick }: { readonly label: string; readonly icon: IconName; onClick(): void }) {
  return (
    <button type="button" class="button quiet" aria-label={label} title={label} onClick={onClick}>
      <Icon name={icon} />
    </button>
  );
}

function Track({ span: { first, last, gaps } }: { readonly span: Span }) {
  const marks = useFeed('history.activity', {}).data ?? [];
  const percent = (revision: number) =>
    Math.min(100, Math.max(0, (100 * (revision - first.revision)) / Math.max(1, last.revision - first.revision)));
  const between = (from: number, to: number) => ({
    left: `${percent(from)}%`,
    width: `${percent(to) - percent(from)}%`,
  });
  const bars = barsOf(marks).filter(({ from }) => !gaps.some(({ after }) => after.revision === from.revision));
  const compared = path.value[0] === 'diff' ? Number(param('from') ?? first.revision) : Number.NaN;
  const labels = [0.25, 0.5, 0.75].flatMap(
    (share) => marks.find(({ revision }) => percent(revision) >= share * 100) ?? [],
  );
  return (
    <div class="time-track">
      <div class="time-bars" aria-hidden="true">
        {Number.isInteger(compared) && (
          <b
            class="time-range"
            style={between(Math.min(compared, position.value), Math.max(compared, position.value))}
          />
        )}
        {bars.map(({ from, to, height }) => (
          <i
            key={from.revision}
            class={to.revision <= position.value ? 'passed' : undefined}
            style={{ ...between(from.revision, to.revision), height: `${height}%` }}
          />
        ))}
        {gaps.map(({ after, before }) => (
          <b key={after.revision} class="time-gap" style={between(after.revision, before.revision)} />
        ))}
      </div>
      <input
        type="range"
        aria-label="Time"
        aria-valuetext={moment.value === 'live' ? 'live' : `revision ${position.value}, ${timeText(nowMs.value)}`}
        title="Bars show the rate of writes; hatched parts were not recorded"
        min={first.revision}
        max={last.revision}
        value={position.value}
        onInput={({ currentTarget }) => {
          isPlaying.value = false;
          seek(currentTarget.valueAsNumber);
        }}
      />
      <OperationMarks percent={percent} />
      <div class="time-labels muted number">
        <span>{timeText(first.timeMs)}</span>
        {labels.map(
          ({ revision, timeMs }) =>
            percent(revision) < 85 && (
              <span key={revision} class="between" style={{ left: `${percent(revision)}%` }}>
                {timeText(timeMs)}
              </span>
            ),
        )}
        <span>{timeText(last.timeMs)}</span>
      </div>
    </div>
  );
}

/** Heights in percent, by the logarithm of the rate of writes around each bar. */
function barsOf(marks: readonly Moment[]) {
  const bars = marks.slice(1).map((to, index) => {
    const [from = to, early = from, late = to] = [marks[index], marks[index - 1], marks[index + 2]];
    const perSecond = (1000 * (late.revision - early.revision)) / Math.max(50, Math.abs(late.timeMs - early.timeMs));
    return { from, to, level: Math.log1p(perSecond) };
  });
  const levelMax = Math.max(1, ...bars.map(({ level }) => level));
  return bars.map((bar) => ({ ...bar, height: 8 + (84 * bar.level) / levelMax }));
}
