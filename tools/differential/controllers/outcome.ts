import type { ApiObject, Event } from '@orrery/api/objects';
import type { Snapshot } from './scenario-run.ts';
import { isRacyEvent, isRacyField, isUnordered, withoutRandomValues } from './upstream-variance.ts';

/** For each stage, its facts as sorted lines: `Deployment/a status.replicas = 2`. */
export type Outcome = string[][];

export function outcomeOf(snapshots: readonly Snapshot[], namespace: string): Outcome {
  return snapshots.map(({ objects, suffixes, responses, error }) => {
    const normalised: ApiObject[] = JSON.parse(withoutRandomValues(JSON.stringify(objects), namespace, suffixes));
    const events = normalised.filter((object): object is Event => object.kind === 'Event');
    return [
      ...normalised.filter(({ kind }) => kind !== 'Event').flatMap(objectLines),
      // How often an event repeats depends on the number of retries.
      ...new Set(events.filter((event) => !isRacyEvent(event)).map(eventLine)),
      ...Object.entries(responses).map(([pod, response]) => `Eviction/${pod} ${response}`),
      ...(error === undefined ? [] : [`unfinished: ${error}`]),
    ].sort();
  });
}

/** Lines that only `expected` has (`-`) or only `actual` (`+`), each at the first stage where it differs. */
export function differences(expected: Outcome, actual: Outcome): string[] {
  const firstStages = new Map<string, number>();
  for (let stage = 0; stage < Math.max(expected.length, actual.length); stage++) {
    const surplus = new Map<string, number>();
    for (const line of expected[stage] ?? []) surplus.set(line, (surplus.get(line) ?? 0) - 1);
    for (const line of actual[stage] ?? []) surplus.set(line, (surplus.get(line) ?? 0) + 1);
    for (const [line, count] of surplus) {
      const difference = `${count < 0 ? '-' : '+'} ${line}`;
      if (count !== 0 && !firstStages.has(difference)) firstStages.set(difference, stage + 1);
    }
  }
  return [...firstStages].map(([difference, stage]) => `stage ${stage} ${difference}`);
}

function eventLine({ involvedObject, type, reason, source, reportingComponent, action, message = '' }: Event): string {
  const origin = JSON.stringify({ source: source?.component, reportingComponent, action });
  return `Event ${involvedObject.kind}/${involvedObject.name} ${type} ${reason} ${origin} ${message}`;
}

function objectLines({ kind, metadata: { name, managedFields = [], ...metadata }, ...content }: ApiObject): string[] {
  const managed = managedFields.flatMap(({ manager, operation, subresource = '', fieldsV1 }) =>
    fieldLines(`managedFields(${[manager, operation, subresource].join(' ').trim()})`, fieldsV1),
  );
  return [...Object.entries({ metadata, ...content }).flatMap(([field, value]) => fieldLines(field, value)), ...managed]
    .map((line) => `${kind}/${name} ${line}`)
    .filter((line) => !isRacyField(line));
}

function fieldLines(path: string, value: unknown): string[] {
  if (typeof value !== 'object' || value === null || Object.keys(value).length === 0)
    return [`${path} = ${JSON.stringify(value)}`];
  if (!Array.isArray(value))
    return Object.entries(value).flatMap(([field, child]) => fieldLines(`${path}.${field}`, child));
  const items = value.map((item) => ({ type: item?.type, lines: fieldLines('', item).sort() }));
  if (isUnordered(path)) items.sort((a, b) => (String(a.lines) < String(b.lines) ? -1 : 1));
  return items.flatMap(({ type, lines }, index) =>
    lines.map((line) => `${path}[${path === 'status.conditions' ? type : index}]${line}`),
  );
}
