import './node-dialogs.css';
import { useRef, useState } from 'preact/hooks';
import type { DrainedPod } from '../../../src/objects/editing/drain.ts';
import { CallError, call, isPaused } from '../../connection/index.ts';
import { Badge, Checkbox, countText } from '../../design/index.ts';
import { FormDialog } from './form-dialog.tsx';

interface NodeProps {
  readonly target: { readonly name: string };
  onClose(): void;
}

/** Rounds slow down to kubectl's interval. */
const [intervalMinMs, intervalMaxMs] = [500, 5000];
const tones = { Protected: 'bad', Blocked: 'bad', Terminating: 'warn', Waiting: 'neutral' } as const;

export function CordonDialog({ target: { name }, onClose }: NodeProps) {
  const run = () => call('objects.cordon', { name, unschedulable: true }).then(() => `Cordoned ${name}.`);
  return (
    <FormDialog title={`Cordon Node ${name}`} verb="Cordon" run={run} onClose={onClose}>
      <p>No new pods are scheduled on it. Its pods keep running.</p>
    </FormDialog>
  );
}

export function UncordonDialog({ target: { name }, onClose }: NodeProps) {
  const run = () => call('objects.cordon', { name, unschedulable: false }).then(() => `Uncordoned ${name}.`);
  return (
    <FormDialog title={`Uncordon Node ${name}`} verb="Uncordon" run={run} onClose={onClose}>
      <p>New pods can be scheduled on it again.</p>
    </FormDialog>
  );
}

export function DrainDialog({ target: { name }, onClose }: NodeProps) {
  // Each round takes them as they are then.
  const { current: options } = useRef({ force: false, deleteEmptyDirData: false });
  const [pods, setPods] = useState<readonly DrainedPod[]>([]);
  const run = async (signal: AbortSignal) => {
    await call('objects.cordon', { name, unschedulable: true }, signal);
    let uids: string[] | undefined;
    for (let waitMs = intervalMinMs; ; waitMs = Math.min(1.5 * waitMs, intervalMaxMs)) {
      const remaining = await call('objects.drain', { name, ...options, uids }, signal);
      uids ??= remaining.map(({ uid }) => uid);
      setPods(remaining.toSorted((one, other) => Number(!one.reason) - Number(!other.reason)));
      if (remaining.length === 0) return `Drained ${name}: ${countText(uids.length, 'pod')} evicted.`;
      if (remaining.some(({ state }) => state === 'Protected'))
        throw new CallError('invalid', 'The node is cordoned, but not drained: protected pods need an option above.');
      await new Promise((resolve) => setTimeout(resolve, waitMs));
    }
  };
  const option = (key: keyof typeof options, label: string) => (
    <Checkbox label={label} checked={options[key]} onChange={() => (options[key] = !options[key])} />
  );
  const progress = `${countText(pods.length, 'pod')} left. ${isPaused.value ? 'The clock is paused.' : 'Retrying…'}`;
  return (
    <FormDialog
      {...{ run, onClose }}
      title={`Drain Node ${name}`}
      verb="Drain"
      progress={pods.length > 0 ? progress : 'Evicting…'}
      isDestructive
      canStop
    >
      <p>
        This cordons the node and evicts its pods, as far as their PodDisruptionBudgets allow. DaemonSet and static pods
        stay. If you stop, the node stays cordoned.
      </p>
      {option('force', 'Also evict pods without a controller')}
      {option('deleteEmptyDirData', 'Also evict pods with emptyDir data')}
      {pods.length > 0 && (
        <ul class="card drain-pods" aria-label="Remaining pods">
          {pods.map(({ uid, namespace, name, state, reason }) => (
            <li key={uid}>
              <Badge tone={tones[state]}>{state}</Badge> {namespace}/{name}
              <div class="muted">{reason}</div>
            </li>
          ))}
        </ul>
      )}
    </FormDialog>
  );
}
