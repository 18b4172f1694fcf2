import { useState } from 'preact/hooks';
import type { ShellQuery, WorkloadRef } from '../../src/workloads/protocol.ts';
import { useCall } from '../connection/index.ts';
import { Empty, Loaded, lazy } from '../design/index.ts';
import { useTicks } from '../orrery/use-ticks.ts';
import { LiveOnly } from './live-only.tsx';

const Terminal = lazy(async () => (await import('./terminal.tsx')).Terminal);

const refreshMs = 3000;

export function ShellTab({ target }: { target: WorkloadRef }) {
  return (
    <LiveOnly subject="A shell is">
      <Shell key={JSON.stringify(target)} target={target} />
    </LiveOnly>
  );
}

/** The command is not in the address, and nothing runs before a click: a link must not execute anything. */
function Shell({ target }: { target: WorkloadRef }) {
  const [run, setRun] = useState<ShellQuery | undefined>(undefined);
  const [isOpen, setOpen] = useState(false);
  const [chosen, setChosen] = useState('');
  const [command, setCommand] = useState('');
  const remote = useCall('workloads.containers', target, useTicks(refreshMs));
  const containers = remote.data ?? [];
  const nameOf = ({ pod, container }: (typeof containers)[number]): string => `${pod}/${container}`;
  const container = containers.find((one) => nameOf(one) === chosen) ?? containers[0];
  const submit = (event: Event): void => {
    event.preventDefault();
    setOpen(!isOpen && container !== undefined);
    if (isOpen || !container) return;
    setChosen(nameOf(container));
    setRun({ ...container, namespace: target.namespace, command: command.trim() ? ['sh', '-c', command] : ['sh'] });
  };
  return (
    <div class="workload-tab">
      {(container || run) && (
        <form class="row" onSubmit={submit}>
          <select
            class="input"
            aria-label="Container"
            disabled={isOpen}
            value={container && nameOf(container)}
            onChange={({ currentTarget }) => setChosen(currentTarget.value)}
          >
            {containers.map((one) => (
              <option key={nameOf(one)}>{nameOf(one)}</option>
            ))}
          </select>
          <input
            class="input workload-filter mono"
            aria-label="Command"
            placeholder="sh, or a command for it"
            readOnly={isOpen}
            value={command}
            onInput={({ currentTarget }) => setCommand(currentTarget.value)}
          />
          <button type="submit" class={isOpen ? 'button' : 'button primary'} disabled={!isOpen && !container}>
            {isOpen ? 'Disconnect' : 'Connect'}
          </button>
          {isOpen && <span class="muted">Shift+Tab leaves the terminal.</span>}
        </form>
      )}
      {run ? (
        <Terminal run={isOpen ? run : undefined} onExit={() => setOpen(false)} />
      ) : (
        <Loaded remote={remote}>
          {() =>
            container ? (
              <Empty title="A shell in a container">
                It runs with your permissions, as kubectl exec does. Simulated containers have no interactive shell, but
                run commands such as env, ls and cat.
              </Empty>
            ) : (
              <Empty title="No running container">A shell can be opened once a container runs.</Empty>
            )
          }
        </Loaded>
      )}
    </div>
  );
}
