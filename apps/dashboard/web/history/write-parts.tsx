import './history.css';
import type { ObjectRef } from '@orrery/history';
import type { Write } from '../../src/history/writes.ts';
import { Badge, Checkbox, Icon } from '../design/index.ts';
import { objectHref, param, setParams } from '../navigation/index.ts';

const types = {
  ADDED: ['ok', 'created'],
  MODIFIED: ['info', 'updated'],
  DELETED: ['bad', 'deleted'],
  REPLACED: ['warn', 'replaced'],
} as const;

export function TypeBadge({ type, count }: { readonly type: keyof typeof types; readonly count?: number }) {
  const [tone, word] = types[type];
  return <Badge tone={tone}>{count === undefined ? word : `${count.toLocaleString('en')} ${word}`}</Badge>;
}

/** Leads to the object as it was at that revision. */
export function ObjectLink({ object, kind, at }: { object: ObjectRef; kind: string; at: number | undefined }) {
  return (
    <a class="write-object" href={objectHref(object, { at })}>
      <span class="muted">{kind}</span> {object.namespace && `${object.namespace}/`}
      {object.name}
    </a>
  );
}

export function WrittenObject({ write }: { readonly write: Write }) {
  return <ObjectLink object={write} kind={write.kind} at={write.revision - (write.type === 'DELETED' ? 1 : 0)} />;
}

export function Writer({ write: { cause, isUserRequest } }: { readonly write: Write }) {
  if (!cause) return <span class="muted">cause not recorded</span>;
  const { user, userAgent, controller, verb, subresource, delayedBy, inferred, reconcileId } = cause;
  const client = controller === '' && userAgent.split(' ')[0];
  const details = [
    client,
    `${verb} ${subresource}`.trim(),
    delayedBy && `after a ${delayedBy}`,
    inferred && 'inferred',
  ];
  const summary = details.filter(Boolean).join(' · ');
  return (
    <div
      class="writer"
      title={[user, userAgent, summary, reconcileId && `reconcileID ${reconcileId}`].filter(Boolean).join('\n')}
    >
      <div class={isUserRequest ? 'writer-name is-user' : 'writer-name'}>
        {isUserRequest && <Icon name="user" />}
        <span class="truncate">{controller || user}</span>
      </div>
      <div class="muted truncate">{summary}</div>
    </div>
  );
}

export function RoutineSwitch() {
  return (
    <Checkbox
      label="Leases and Events"
      checked={param('all') !== undefined}
      onChange={(isChecked) => setParams({ all: isChecked ? 1 : undefined })}
    />
  );
}

/** A parameter of the address, set by Enter. */
export function ParamForm({ name, label, example }: { name: string; label: string; example: string }) {
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    setParams({ [name]: String(new FormData(event.target as HTMLFormElement).get(name)).trim() });
  };
  return (
    <form onSubmit={submit}>
      <label class="check">
        {label}
        <input
          key={param(name)}
          class="input mono"
          size={26}
          name={name}
          defaultValue={param(name)}
          placeholder={example}
        />
      </label>
    </form>
  );
}
