import { type ContainerStatus, type Draft, type Job, type Pod, sidecarsOf } from '@orrery/api/objects';
import { podCondition } from '@orrery/controller';
import { type Milliseconds, parseTime } from '@orrery/runtime';
import { podFromTemplate } from '../pod-control/pod-control.ts';
import { failurePolicyVerdict } from './pod-failure-policy.ts';

/** Keeps a pod until its Job's status has counted it, so that none is counted twice or lost. */
export const trackingFinalizer = 'batch.kubernetes.io/job-tracking';
const indexName = 'batch.kubernetes.io/job-completion-index';
const failuresAnnotation = 'batch.kubernetes.io/job-index-failure-count';
const ignoredFailuresAnnotation = 'batch.kubernetes.io/job-index-ignored-failure-count';
const indexVariable = 'JOB_COMPLETION_INDEX';
/** What the API server leaves of `generateName` before it adds its own characters. */
const generatedPrefixMax = 58;

export function isIndexed({ spec }: Job): boolean {
  return spec.completionMode === 'Indexed';
}

export function isTracked(pod: Pod): boolean {
  return pod.metadata.finalizers?.includes(trackingFinalizer) ?? false;
}

/** The pod's index, where it has one that the Job still asks for. */
export function indexOf(pod: Pod, { spec }: Job): number | undefined {
  const text = pod.metadata.annotations?.[indexName] ?? '';
  const index = /^\d+$/.test(text) ? Number(text) : undefined;
  return index !== undefined && index < (spec.completions ?? 0) ? index : undefined;
}

/** A pod that is being deleted counts as failed, since it may never get to say so; unless the Job replaces only those that have. */
export function isFailed({ metadata, status }: Pod, { spec }: Job): boolean {
  if (status.phase === 'Failed') return true;
  if (replacesOnlyFailed(spec)) return false;
  return metadata.deletionTimestamp !== undefined && status.phase !== 'Succeeded';
}

export function replacesOnlyFailed(spec: Job['spec']): boolean {
  return spec.podReplacementPolicy === 'Failed' || spec.podFailurePolicy !== undefined;
}

/** How often pods of this index have failed before this one, with and without those that the failure policy ignores. */
export function earlierFailures({ metadata }: Pod): { readonly counted: number; readonly all: number } {
  const count = (annotation: string) => {
    const text = metadata.annotations?.[annotation] ?? '';
    return /^\d{1,9}$/.test(text) ? Number(text) : 0;
  };
  const counted = count(failuresAnnotation);
  return { counted, all: counted + count(ignoredFailuresAnnotation) };
}

/** When the pod's work ended, as well as its status can tell. */
export function finishedAt(pod: Pod): Milliseconds {
  const { metadata, spec, status } = pod;
  const sidecars = new Set(sidecarsOf(spec).map(({ name }) => name));
  const containers = [
    ...(status.containerStatuses ?? []),
    ...(status.initContainerStatuses ?? []).filter(({ name }) => sidecars.has(name)),
  ];
  const ready = podCondition(pod, 'Ready');
  const deletion = parseTime(metadata.deletionTimestamp ?? '');
  return (
    lastEnd(containers) ??
    (ready?.status === 'False' ? parseTime(ready.lastTransitionTime ?? '') : undefined) ??
    (deletion === undefined ? undefined : deletion - (metadata.deletionGracePeriodSeconds ?? 0) * 1000) ??
    parseTime(metadata.creationTimestamp) ??
    0
  );
}

function lastEnd(containers: readonly ContainerStatus[]): Milliseconds | undefined {
  const ends = containers.map(({ state }) => parseTime(state?.terminated?.finishedAt ?? ''));
  return ends.length === 0 || ends.includes(undefined) ? undefined : Math.max(...(ends as Milliseconds[]));
}

/** The pod that the Job's template asks for. */
export function jobPod(job: Job): Draft<Pod> {
  const draft = podFromTemplate(job, job.spec.template);
  const finalizers = draft.metadata.finalizers ?? [];
  if (finalizers.includes(trackingFinalizer)) return draft;
  return { ...draft, metadata: { ...draft.metadata, finalizers: [...finalizers, trackingFinalizer] } };
}

/** The pod of one index. `replaced` is the failed pod whose place it takes. */
export function indexedPod(job: Job, index: number, replaced: Pod | undefined): Draft<Pod> {
  const { metadata, spec } = jobPod(job);
  const suffix = `-${index}-`;
  const prefix = job.metadata.name.slice(0, generatedPrefixMax - suffix.length);
  return {
    metadata: {
      ...metadata,
      generateName: `${prefix}${suffix}`,
      labels: { ...metadata.labels, [indexName]: `${index}` },
      annotations: { ...metadata.annotations, [indexName]: `${index}`, ...failureAnnotations(job, replaced) },
    },
    spec: {
      ...spec,
      hostname: `${job.metadata.name}-${index}`,
      containers: (spec?.containers ?? []).map(withIndexVariable),
      ...(spec?.initContainers && { initContainers: spec.initContainers.map(withIndexVariable) }),
    },
  } as Draft<Pod>;
}

function failureAnnotations(job: Job, replaced: Pod | undefined): Record<string, string> {
  if (job.spec.backoffLimitPerIndex === undefined) return {};
  if (replaced === undefined) return { [failuresAnnotation]: '0' };
  const { counted, all } = earlierFailures(replaced);
  const counts = failurePolicyVerdict(job.spec.podFailurePolicy, replaced).counts;
  const ignored = all - counted + (counts ? 0 : 1);
  return {
    [failuresAnnotation]: `${counted + (counts ? 1 : 0)}`,
    ...(ignored > 0 && { [ignoredFailuresAnnotation]: `${ignored}` }),
  };
}

function withIndexVariable<C extends { env?: { name: string }[] }>(container: C): C {
  if (container.env?.some(({ name }) => name === indexVariable)) return container;
  const variable = { name: indexVariable, valueFrom: { fieldRef: { fieldPath: `metadata.labels['${indexName}']` } } };
  return { ...container, env: [...(container.env ?? []), variable] };
}
