import { signal } from '@preact/signals';
import { call, isAdmin, isPaused, problemOf, useCall } from '../connection/index.ts';
import { Icon, lazy, toast } from '../design/index.ts';
import { moment, useCommands } from '../navigation/index.ts';

const dialogs = {
  advance: lazy(async () => (await import('./control-dialogs.tsx')).AdvanceDialog),
  snapshot: lazy(async () => (await import('./control-dialogs.tsx')).SnapshotDialog),
  fork: lazy(async () => (await import('./control-dialogs.tsx')).ForkDialog),
};
const opened = signal<keyof typeof dialogs | undefined>(undefined);

/** What acts on the whole cluster. A button that is unavailable keeps the focus, and says why when it is pressed. */
export function Controls() {
  const { data: obstacles, problem } = useCall('control.obstacles', {}, String(isAdmin.value));
  const inPast = moment.value === 'live' ? undefined : 'This acts on the present. Go to Live first.';
  const unknown = obstacles ? undefined : (problem?.message ?? 'The API server has not responded yet.');
  const controls = (
    [
      ['advance', 'advance', 'Advance clock'],
      isPaused.value ? (['pause', 'play', 'Resume clock'] as const) : (['pause', 'pause', 'Pause clock'] as const),
      ['snapshot', 'snapshot', 'Save snapshot'],
      ['fork', 'fork', 'Fork from here'],
    ] as const
  ).map(([name, icon, title]) => {
    const obstacle = unknown ?? obstacles?.[name] ?? (name === 'fork' ? undefined : inPast);
    const run = (): void => {
      if (obstacle) toast(obstacle, 'bad');
      else if (name === 'pause') togglePause();
      else opened.value = name;
    };
    return { name, icon, title, obstacle, run, group: 'Cluster' };
  });
  useCommands(controls);
  return (
    <section class="rail-controls" aria-label="Cluster controls">
      {controls.map(({ name, icon, title, obstacle, run }) => (
        <button
          key={name}
          type="button"
          class={icon === 'play' ? 'is-paused' : undefined}
          aria-disabled={obstacle !== undefined}
          title={obstacle ?? title}
          onClick={run}
        >
          <Icon name={icon} />
          <span class="rail-text">{title}</span>
        </button>
      ))}
    </section>
  );
}

/** Apart from the buttons, whose rail is dark in both themes. */
export function ControlDialog() {
  const Component = opened.value && dialogs[opened.value];
  return Component ? <Component onClose={() => (opened.value = undefined)} /> : null;
}

function togglePause(): void {
  call('control.pause', { paused: !isPaused.peek() }).catch((error) => toast(problemOf(error).message, 'bad'));
}
