import type { Extent, Stop, Timeline } from '../../src/timeline/protocol.ts';
import { dayText, timeText } from '../design/index.ts';
import { isPlaying, seek } from '../history/travel.ts';

type Mark = Timeline['marks'][number];

/** In percent. */
const tickDistanceMin = 13;
const letterWidth = 1.5;
/** A caption with less room says nothing. Its mark has the whole text. */
const captionWidthMin = 4 * letterWidth;

/** The cluster's times along the axis, and a row for each sort of operation. */
export function Ruler({ stops, marks }: Timeline) {
  const ticks = ticksOf(stops, marks);
  const days = [...new Set(ticks.map(({ timeMs }) => dayText(timeMs)))];
  return (
    <div class="lanes-ruler">
      <div class="lanes-row">
        <div class="lanes-name muted">Cluster time{days.length === 1 && `, ${days[0]}`}</div>
        <div class="lanes-track">
          {ticks.map(({ left, timeMs }) => (
            <span key={left} class="lanes-tick muted number" style={{ left: `${left}%` }}>
              {days.length > 1 && <div>{dayText(timeMs)}</div>}
              {timeText(timeMs)}
            </span>
          ))}
        </div>
      </div>
      {[...Map.groupBy(marks, rowOf)].map(([row, inRow]) => (
        <div key={row} class="lanes-row" data-row={row}>
          <div class="lanes-name">{row}</div>
          <div class="lanes-track">{drawMarks(inRow)}</div>
        </div>
      ))}
    </div>
  );
}

/** Each text goes to the side of its mark that has room. */
function drawMarks(marks: readonly Mark[]) {
  let free = 0;
  return marks.map((mark, index) => {
    const { id, left, revision, timeMs, user, text, caption } = mark;
    const next = marks[index + 1]?.left ?? 100;
    const isBefore = next - left < letterWidth * caption.length && left - free > next - left;
    const room = isBefore ? { left: free, right: left } : { left, right: next };
    free = Math.max(room.right, mark.right);
    const label = `${user} ${text} at ${timeText(timeMs)}`;
    return (
      <div key={id}>
        <button
          type="button"
          class="lanes-mark"
          style={extentStyle(mark)}
          title={label}
          aria-label={label}
          onClick={() => goTo(revision)}
        />
        <div class={isBefore ? 'lanes-note before' : 'lanes-note'} style={extentStyle(room)} aria-hidden="true">
          {room.right - room.left >= captionWidthMin && <div class="truncate">{caption}</div>}
        </div>
      </div>
    );
  });
}

/** The ends of advances and restores come first, since the clock jumps there. */
function ticksOf(stops: readonly Stop[], marks: readonly Mark[]): Stop[] {
  const jumps = marks.filter(({ kind }) => kind === 'advance' || kind === 'restore').reverse();
  const edges = [0, ...jumps.map(({ right }) => right), ...jumps.map(({ left }) => left)];
  const ticks: Stop[] = [];
  for (const stop of [...edges.map((edge) => stops.find(({ left }) => left >= edge)), stops.at(-1), ...stops])
    if (stop && ticks.every(({ left }) => Math.abs(left - stop.left) >= tickDistanceMin)) ticks.push(stop);
  const secondOf = (tick: Stop | undefined) => tick && Math.floor(tick.timeMs / 1000);
  return ticks
    .sort((one, other) => one.left - other.left)
    .filter((tick, index) => secondOf(tick) !== secondOf(ticks[index - 1]));
}

export function rowOf({ kind }: Mark): string {
  if (['advance', 'pause', 'resume'].includes(kind)) return 'Clock';
  return ['restore', 'fork', 'import', 'upgrade'].includes(kind) ? 'Cluster' : 'Faults';
}

/** In percent; `undefined` outside the axis. */
export function placeOf(stops: readonly Stop[], at: number): number | undefined {
  const index = stops.findIndex(({ revision }) => revision >= at);
  const [before, after] = [stops[index - 1], stops[index]];
  if (after?.revision === at) return after.left;
  if (!before || !after) return undefined;
  return before.left + ((after.left - before.left) * (at - before.revision)) / (after.revision - before.revision);
}

export function extentStyle({ left, right }: Extent) {
  return { left: `${left}%`, width: `${Math.max(0, right - left)}%` };
}

export function goTo(revision: number): void {
  isPlaying.value = false;
  seek(revision);
}
