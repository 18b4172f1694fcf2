import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { Action, Problem, ShownObject } from '../../../src/objects/protocol.ts';
import { call, problemOf } from '../../connection/index.ts';
import { countText, Dialog, lazy, toast } from '../../design/index.ts';
import { addressOf } from '../links.ts';
import type { TabProps } from '../object-tabs.ts';
import { ProblemNote } from './problem-note.tsx';

export interface DialogProps extends TabProps {
  /** `object` stays as it was when the dialog opened. */
  readonly latest: ShownObject;
  onClose(): void;
}

const EditDialog = lazy(async () => (await import('./edit-dialog.tsx')).EditDialog);
const dialogs = { edit: EditDialog, scale: ScaleDialog, restart: RestartDialog, delete: DeleteDialog };

export function ActionDialog({ action, ...props }: DialogProps & { readonly action: Action }) {
  const Component = dialogs[action];
  return <Component {...props} />;
}

function ScaleDialog(props: DialogProps) {
  const current = (props.object as { spec?: { replicas?: unknown } }).spec?.replicas;
  const [replicas, setReplicas] = useState(typeof current === 'number' ? String(current) : '');
  const run = async () => {
    await call('objects.scale', { ...addressOf(props.target), replicas: Number(replicas) });
    return `Scaled ${props.target.name} to ${countText(Number(replicas), 'replica')}.`;
  };
  return (
    <Confirmation {...props} verb="Scale" run={run}>
      <label class="row">
        Replicas
        <input
          class="input"
          type="number"
          min={0}
          max={2 ** 31 - 1}
          required
          value={replicas}
          onInput={({ currentTarget }) => setReplicas(currentTarget.value)}
        />
        {typeof current === 'number' && <span class="muted">now {current}</span>}
      </label>
    </Confirmation>
  );
}

function RestartDialog(props: DialogProps) {
  const run = async () => {
    await call('objects.restart', addressOf(props.target));
    return `Restarting ${props.target.name}.`;
  };
  return (
    <Confirmation {...props} verb="Restart" run={run}>
      <p>
        Its pods are replaced according to its update strategy, as by <code>kubectl rollout restart</code>.
      </p>
    </Confirmation>
  );
}

function DeleteDialog(props: DialogProps) {
  const { target, object, state } = props;
  const run = async () => {
    await call('objects.delete', { ...addressOf(target), uid: object.metadata.uid ?? '' });
    return `Deleting ${target.name}.`;
  };
  const others = new Map([
    ['namespaces', 'everything in it'],
    ['customresourcedefinitions.apiextensions.k8s.io', 'all objects of its kind'],
  ]);
  return (
    <Confirmation {...props} verb="Delete" run={run}>
      <p>
        This deletes it{target.namespace !== '' && ` from the namespace ${target.namespace}`}, with{' '}
        {others.get(state.kind.id) ?? 'everything that it owns'}. It cannot be undone.
      </p>
    </Confirmation>
  );
}

interface ConfirmationProps extends DialogProps {
  readonly verb: string;
  readonly children: ComponentChildren;
  /** Resolves with the message of success. */
  run(): Promise<string>;
}

function Confirmation({ verb, run, children, target, state, onClose }: ConfirmationProps) {
  const [problem, setProblem] = useState<Problem>();
  const [isBusy, setBusy] = useState(false);
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    setBusy(true);
    try {
      toast(await run());
      onClose();
    } catch (error) {
      setProblem(problemOf(error));
      setBusy(false);
    }
  };
  return (
    <Dialog title={`${verb} ${state.kind.kind} ${target.name}`} onClose={onClose}>
      <form class="stack" onSubmit={submit}>
        {children}
        {problem && <ProblemNote problem={problem} />}
        <div class="row">
          <span class="spacer" />
          <button type="button" class="button" onClick={onClose}>
            Cancel
          </button>
          <button
            type="submit"
            class={verb === 'Delete' ? 'button objects-destroy' : 'button primary'}
            disabled={isBusy}
          >
            {verb}
          </button>
        </div>
      </form>
    </Dialog>
  );
}
