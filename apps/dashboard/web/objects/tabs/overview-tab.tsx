import type { ComponentChildren } from 'preact';
import type { ShownObject, Tone } from '../../../src/objects/protocol.ts';
import { durationText } from '../../design/index.ts';
import { nowMs } from '../../navigation/index.ts';
import { useAtMoment } from '../../navigation/use-moment.ts';
import { addressHref, listHref } from '../links.ts';
import type { TabProps } from '../object-tabs.ts';
import { Dot } from '../status.tsx';
import { RelatedPods } from './related-pods.tsx';
import { Table } from './section-table.tsx';

/** Custom resources may have anything in these fields. */
type Loose = { readonly [field: string]: Loose | undefined };

const entriesMax = 200;
const textLengthMax = 2000;
/** Conditions that are healthy when they are false. */
const trouble = /Pressure$|Unavailable$|Fail|^Degraded$|^Stalled$|^DisruptionTarget$|^ScalingLimited$/;

export function OverviewTab({ target, object, state }: TabProps) {
  const { spec, status, data, binaryData } = object as unknown as Loose;
  const { labels, annotations, namespace, uid, creationTimestamp, finalizers } = object.metadata;
  const podSpec = state.kind.id === 'pods' ? spec : (spec?.jobTemplate?.spec ?? spec)?.template?.spec;
  const statuses = [...listOf(status?.initContainerStatuses), ...listOf(status?.containerStatuses)];
  const containers = [...listOf(podSpec?.initContainers), ...listOf(podSpec?.containers)];
  const hasPods =
    state.kind.id === 'nodes' || (state.kind.id === 'services' && Object.keys(spec?.selector ?? {}).length > 0);
  const isSecret = state.kind.id === 'secrets';
  const values = isSecret || state.kind.id === 'configmaps' ? Object.entries({ ...data, ...binaryData }) : [];
  return (
    <div class="objects-overview">
      <dl class="card objects-facts">
        {state.facts
          .filter(([, value]) => value !== '' && value !== '<none>')
          .map(([name, value]) => (
            <div key={name}>
              <dt class="eyebrow">{name}</dt>
              <dd>
                {name === 'Node' && state.kind.id === 'pods' ? (
                  <a href={addressHref({ kind: 'nodes', namespace: '', name: value })}>{value}</a>
                ) : (
                  value
                )}
              </dd>
            </div>
          ))}
      </dl>
      <div class="stack">
        {hasPods && !state.deleted && <RelatedPods target={target} />}
        <Table
          title="Containers"
          columns={['Name', 'Image', 'Requests', ...(statuses.length > 0 ? ['State', 'Restarts'] : [])]}
          rows={containers.map((container) => containerCells(container, statuses))}
        />
        <Table
          title="Conditions"
          columns={['Type', 'Status', 'Since', 'Reason']}
          rows={listOf(status?.conditions).map(conditionCells)}
        />
        <Table
          title="Data"
          columns={['Key', 'Value']}
          rows={values.slice(0, entriesMax).map(([key, value]) => [
            key,
            isSecret ? (
              <span key={key} class="muted">
                masked
              </span>
            ) : (
              <pre key={key}>{textOf(value)}</pre>
            ),
          ])}
        />
        <Table
          title="Annotations"
          columns={['Key', 'Value']}
          rows={Object.entries(annotations ?? {})
            .slice(0, entriesMax)
            .map(([key, value]) => [key, <pre key={key}>{textOf(value)}</pre>])}
        />
      </div>
      <section class="card padded objects-metadata" aria-label="Metadata">
        <h2>Metadata</h2>
        <dl>
          <Entry name="Labels">
            {Object.entries(labels ?? {})
              .slice(0, entriesMax)
              .map(([key, value]) => (
                <a key={key} class="objects-label" href={listHref(state.kind.id, { namespace, q: `${key}=${value}` })}>
                  {key}={value}
                </a>
              ))}
          </Entry>
          <Entry name="Owners">
            {object.metadata.ownerReferences?.length ? [<Owners key="owners" object={object} />] : []}
          </Entry>
          <Entry name="Finalizers">
            {(finalizers ?? []).map((name) => (
              <div key={name}>{name}</div>
            ))}
          </Entry>
          <Entry name="Created">{[creationTimestamp]}</Entry>
          <Entry name="API version">{[object.apiVersion]}</Entry>
          <Entry name="Resource version">{[object.metadata.resourceVersion]}</Entry>
          <Entry name="UID">{[<code key="uid">{uid}</code>]}</Entry>
        </dl>
      </section>
    </div>
  );
}

function Owners({ object: { metadata } }: { readonly object: ShownObject }) {
  const kinds = useAtMoment('objects.kinds', {}).data;
  return (
    <>
      {metadata.ownerReferences?.map(({ apiVersion, kind, name }) => {
        const group = apiVersion.includes('/') ? apiVersion.split('/')[0] : '';
        const known = kinds?.find((each) => each.kind === kind && each.group === group);
        const href =
          known && addressHref({ kind: known.id, namespace: known.namespaced ? (metadata.namespace ?? '') : '', name });
        return (
          <div key={kind + name}>
            <a href={href}>
              {kind} {name}
            </a>
          </div>
        );
      })}
    </>
  );
}

function Entry({ name, children }: { readonly name: string; readonly children: readonly ComponentChildren[] }) {
  return children.length === 0 ? null : (
    <>
      <dt class="eyebrow">{name}</dt>
      <dd>{children}</dd>
    </>
  );
}

function containerCells({ name, image, resources }: Loose, statuses: readonly Loose[]): ComponentChildren[] {
  const status = statuses.find((each) => each.name === name);
  const [phase = '', detail] = Object.entries(status?.state ?? {})[0] ?? [];
  const requests = Object.entries(resources?.requests ?? {}).map(
    ([resource, amount]) => `${resource} ${textOf(amount)}`,
  );
  const last = status?.lastState?.terminated;
  return [
    textOf(name),
    <code key="image">{textOf(image)}</code>,
    requests.join(', ') || '–',
    <>
      {stateText(phase, detail)}
      {last && <div class="muted">Last run: {stateText('terminated', last)}</div>}
    </>,
    textOf(status?.restartCount),
  ];
}

function stateText(phase: string, detail: Loose | undefined): string {
  const exit = detail?.exitCode === undefined ? '' : `, exit code ${textOf(detail.exitCode)}`;
  return [`${textOf(detail?.reason) || phase}${exit}`, textOf(detail?.message)].filter(Boolean).join(': ');
}

function conditionCells({ type, status, lastTransitionTime, reason, message }: Loose): ComponentChildren[] {
  const isTrue = textOf(status) === 'True';
  const unmet = textOf(reason) === 'ProgressDeadlineExceeded' ? 'bad' : 'busy';
  const tone: Tone = trouble.test(textOf(type)) ? (isTrue ? 'bad' : 'ok') : isTrue ? 'ok' : unmet;
  return [
    <span key="type" class="objects-whole">
      <Dot tone={tone} />
      {textOf(type)}
    </span>,
    textOf(status),
    <Age key="age" time={textOf(lastTransitionTime)} />,
    <>
      {textOf(reason)}
      <div class="muted">{textOf(message)}</div>
    </>,
  ];
}

/** A component of its own, since the clock ticks. */
function Age({ time }: { readonly time: string }) {
  const seconds = Math.floor((nowMs.value - Date.parse(time)) / 1000);
  return <span title={time}>{Number.isNaN(seconds) ? '' : seconds < 1 ? '0s' : durationText(seconds * 1000)}</span>;
}

function listOf(value: unknown): Loose[] {
  return Array.isArray(value) ? value.filter((item) => typeof item === 'object' && item).slice(0, entriesMax) : [];
}

function textOf(value: unknown): string {
  const text = typeof value === 'string' ? value : (JSON.stringify(value ?? undefined) ?? '');
  return text.length > textLengthMax ? `${text.slice(0, textLengthMax)}…` : text;
}
