import type { Draft, Namespace } from '@orrery/api/objects';
import { parseTime } from '@orrery/runtime';
import { podLifetimeSeconds } from './test-objects.ts';

/** Marks the namespace that holds all objects of one run. */
export const runLabel = 'orrery.dev/doctor';
const [hostAnnotation, processAnnotation] = [`${runLabel}-host`, `${runLabel}-process`];
const runAgeMaxMs = 2 * podLifetimeSeconds * 1000;

/** The process that performs a run. */
export interface RunOwner {
  /** Equal for processes that see the same process IDs. */
  readonly host: string;
  readonly processId: number;
}

export function runNamespace(name: string, { host, processId }: RunOwner): Draft<Namespace> {
  const annotations = { [hostAnnotation]: host, [processAnnotation]: `${processId}` };
  return { metadata: { name, labels: { [runLabel]: 'cluster' }, annotations }, spec: {} };
}

/** The names of those whose run is over: its process on this host is gone, or it is older than a run can be when `own` is created. */
export function abandonedNamespaces(
  all: readonly Namespace[],
  own: Namespace,
  isRunning: (processId: number) => boolean,
): string[] {
  const createdAt = ({ metadata }: Namespace) => parseTime(metadata.creationTimestamp ?? '') ?? Number.NaN;
  const hostOf = ({ metadata }: Namespace) => metadata.annotations?.[hostAnnotation];
  const isAbandoned = (other: Namespace) =>
    createdAt(own) - createdAt(other) > runAgeMaxMs ||
    (hostOf(other) === hostOf(own) && !isRunning(Number(other.metadata.annotations?.[processAnnotation])));
  return all.filter(isAbandoned).map(({ metadata }) => metadata.name);
}
