import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { Action, ShownObject } from '../../../src/objects/protocol.ts';
import { call } from '../../connection/index.ts';
import { countText, lazy } from '../../design/index.ts';
import { addressOf } from '../links.ts';
import type { TabProps } from '../object-tabs.ts';
import { FailDialog } from './fail-dialog.tsx';
import { FormDialog } from './form-dialog.tsx';
import { CordonDialog, DrainDialog, UncordonDialog } from './node-dialogs.tsx';

export interface DialogProps extends TabProps {
  /** `object` stays as it was when the dialog opened. */
  readonly latest: ShownObject;
  onClose(): void;
}

const EditDialog = lazy(async () => (await import('./edit-dialog.tsx')).EditDialog);
const dialogs = {
  edit: EditDialog,
  scale: ScaleDialog,
  restart: RestartDialog,
  cordon: CordonDialog,
  uncordon: UncordonDialog,
  drain: DrainDialog,
  fail: FailDialog,
  delete: DeleteDialog,
};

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
    const { name } = props.target;
    if (await call('objects.restart', addressOf(props.target))) return `Restarting ${name}.`;
    return `No pod of ${name} restarts until you delete it, because its update strategy is OnDelete.`;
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
  const title = `${verb} ${state.kind.kind} ${target.name}`;
  return (
    <FormDialog {...{ title, verb, run, onClose }} isDestructive={verb === 'Delete'}>
      {children}
    </FormDialog>
  );
}
