import { useFeed } from '../connection/index.ts';
import { timeText } from '../design/index.ts';
import { href, navigate, path } from '../navigation/index.ts';
import { isPlaying, seek } from './travel.ts';

/** Operations within so many percent of the track share a mark. */
const distanceMin = 2;

/** Advances, restores, faults and the like, above the slider. A mark leads to the moment before its first operation, or among the experiments to its last run. */
export function OperationMarks({ percent }: { percent(revision: number): number }) {
  const operations = useFeed('history.operations', {}).data ?? [];
  let start = Number.NEGATIVE_INFINITY;
  const groups = Map.groupBy(operations, ({ revision }) => {
    if (start < 0 || percent(revision) - percent(start) >= distanceMin) start = revision;
    return start;
  });
  return (
    <div class="time-marks">
      {[...groups].map(([revision, group]) => {
        const label = group.map(({ timeMs, user, text }) => `${timeText(timeMs)} ${user} ${text}`).join('\n');
        const go = (): void => {
          isPlaying.value = false;
          const run = path.value[0] === 'experiments' && group.findLast(({ kind }) => kind === 'experiment');
          if (run) navigate(href(['experiments'], { at: undefined, run: run.id }));
          else seek(revision);
        };
        return (
          <button
            key={revision}
            type="button"
            class={['time-mark', ...new Set(group.map(({ kind }) => `is-${kind}`))].join(' ')}
            style={{ left: `${percent(revision)}%` }}
            aria-label={label}
            title={label}
            onClick={go}
          />
        );
      })}
    </div>
  );
}
