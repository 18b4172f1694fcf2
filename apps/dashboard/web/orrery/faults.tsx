import { useState } from 'preact/hooks';
import type { FaultRequest, InstanceView } from '../../src/orrery/picture.ts';
import { call, problemOf } from '../connection/index.ts';
import { Dialog, durationText, toast } from '../design/index.ts';
import { Section } from './instance-details.tsx';

const durations = ['10s', '30s', '1m', '5m'];
const outcomes = { kill: 'Killed', pause: 'Paused', cut: 'Partitioned' } as const;

interface ControlsProps {
  readonly aim: Pick<FaultRequest, 'instance' | 'node'>;
  readonly instances: readonly InstanceView[];
}

export function FaultControls({ aim, instances }: ControlsProps) {
  const [duration, setDuration] = useState('30s');
  const [isConfirming, setConfirming] = useState(false);
  const name = aim.instance ?? `all services of ${aim.node}`;
  if (instances.some(({ service }) => service === 'dashboard')) {
    return <p class="muted">This instance serves the page, which could not end its faults. Use orrery chaos.</p>;
  }
  const isSilent = instances.some(({ health }) => health === 'silent');
  const sharesProcess = instances.some(({ status }) => status?.ownProcess === false);
  const inject = (kind: FaultRequest['kind']): void => {
    setConfirming(false);
    call('orrery.inject', { ...aim, kind, duration }).then(
      () => toast(`${outcomes[kind]} ${name}${kind === 'kill' ? '' : ` for ${duration}`}.`),
      (error) => toast(problemOf(error).message, 'bad'),
    );
  };
  /** The second click of a double click would inject a second fault. */
  const onClickOf = (kind: FaultRequest['kind']) => (event: MouseEvent) => event.detail <= 1 && inject(kind);
  return (
    <Section title={aim.node === undefined ? 'Inject a fault' : 'Inject a fault in all of them'}>
      <div class="row orrery-controls">
        <select
          class="input"
          aria-label="Duration"
          value={duration}
          onChange={({ currentTarget }) => setDuration(currentTarget.value)}
        >
          {durations.map((one) => (
            <option key={one}>{one}</option>
          ))}
        </select>
        <button type="button" class="button" onClick={onClickOf('cut')}>
          Partition
        </button>
        <button type="button" class="button" disabled={isSilent} onClick={onClickOf('pause')}>
          Pause
        </button>
        <button
          type="button"
          class="button danger"
          disabled={sharesProcess || isSilent}
          onClick={() => setConfirming(true)}
        >
          Kill
        </button>
      </div>
      {isSilent && <p class="muted orrery-note">Pause and Kill need an instance that responds.</p>}
      {sharesProcess && (
        <p class="muted orrery-note">
          Services share one process here, so none can be killed, and a pause holds only messages and writes. Use{' '}
          <code>orrery up --processes</code>.
        </p>
      )}
      {isConfirming && (
        <Dialog title={`Kill ${name}?`} onClose={() => setConfirming(false)}>
          <p>This is a SIGKILL. The supervisor restarts what was killed.</p>
          <div class="row">
            <button type="button" class="button primary" onClick={() => inject('kill')}>
              Kill
            </button>
            <button type="button" class="button" onClick={() => setConfirming(false)}>
              Cancel
            </button>
          </div>
        </Dialog>
      )}
    </Section>
  );
}

/** One line for each fault, however many instances have it. */
export function ActiveFaults({ instances }: { instances: readonly InstanceView[] }) {
  const held = instances.flatMap(({ unit, faults }) => faults.map((fault) => ({ unit, ...fault })));
  const faults = held.filter(({ text }, index) => held.findIndex((other) => other.text === text) === index);
  const units = held.filter(({ canEnd }) => canEnd).map(({ unit }) => unit);
  if (faults.length === 0) return null;
  const end = (): void => {
    call('orrery.end', { units }).then(
      () => toast('The faults have ended.'),
      (error) => toast(problemOf(error).message, 'bad'),
    );
  };
  return (
    <Section title="Active faults">
      {faults.map(({ text, remainingMs, canEnd }) => (
        <div key={text} class="orrery-fault">
          <code>{text}</code>
          <span>
            {durationText(Math.ceil(remainingMs / 1000) * 1000)} left
            {canEnd ? '' : '; a frozen process cannot resume early'}
          </span>
        </div>
      ))}
      {units.length > 0 && (
        <button type="button" class="button" onClick={end}>
          End {faults.length === 1 ? 'fault' : 'faults'}
        </button>
      )}
    </Section>
  );
}
