import {
  isPodTerminal,
  isSidecar,
  type Job,
  type Pod,
  type SimulatedPodMatch,
  SimulatedPodRule,
} from '@orrery/api/objects';
import {
  appliedRules,
  importedPendingAnnotation,
  rulesAnnotation,
  simulationAnnotations,
} from '@orrery/api/simulation';
import { type Failure, failureOf, type ReportedContainer } from './container-failure.ts';
import { type Notes, objectsOf } from './imported-object.ts';
import { controllerReference, type Original } from './original.ts';
import type { Placeholder } from './placeholders.ts';

interface Judged extends ReportedContainer {
  readonly failure: Failure | undefined;
}

const revisionLabel = 'controller-revision-hash';

/**
 * SimulatedPodRules that keep containers failing as in the original. Where all pods of a controller's revision fail alike, the rule selects their
 * replacements too, but no other revision.
 */
export function failureRules(original: Original, notes: Notes): Placeholder[] {
  const judged = original.pods
    .filter(isJudged)
    .flatMap(containersOf)
    .map((container): Judged => {
      const failure = failureOf(container, original);
      if (failure === 'starting') notes.add('containers that were still starting, and succeed in the copy');
      return { ...container, failure: failure === 'starting' ? undefined : failure };
    });
  const groups = Map.groupBy(judged, ({ pod, spec }) =>
    [controllerReference(pod)?.uid ?? pod.metadata.uid, pod.metadata.labels?.[revisionLabel], spec.name].join(),
  );
  const jobs = objectsOf<Job>(original.objects, 'batch/jobs');
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    const kind = kindOf(first?.failure);
    const owner = first && kind && group.every(({ failure }) => kindOf(failure) === kind) && ownerOf(first.pod, jobs);
    if (first && owner) return ruleFor(first, { owner }, group);
    return group.flatMap((one) =>
      one.failure && !isPodTerminal(one.pod) ? ruleFor(one, { name: one.pod.metadata.name }, [one]) : [],
    );
  });
}

/** Applies the rules now: a kubelet could otherwise start a container before the API server has done so. */
function ruleFor(
  { pod, spec, failure }: Judged,
  selection: SimulatedPodMatch,
  selected: readonly Judged[],
): Placeholder {
  const { namespace, labels } = pod.metadata;
  const revision = labels?.[revisionLabel];
  const match = {
    namespace,
    ...selection,
    container: spec.name,
    image: spec.image,
    ...(revision && { labelSelector: { matchLabels: { [revisionLabel]: revision } } }),
  };
  const rule = {
    apiVersion: `${SimulatedPodRule.group}/${SimulatedPodRule.version}`,
    kind: 'SimulatedPodRule',
    metadata: {
      name: `0-imported.failure.${namespace}.${pod.metadata.name.slice(-100).replace(/^[.-]+/, '')}.${spec.name}`,
    },
    spec: { match, ...failure },
  };
  const owners = [{ kind: '', name: '', ...selection.owner }];
  for (const { pod } of selected.filter((one) => !isPodTerminal(one.pod))) {
    const { names = [], containers } = JSON.parse(pod.metadata.annotations?.[rulesAnnotation] ?? '{}');
    const added = appliedRules([rule as SimulatedPodRule], pod, owners);
    const applied = { names: [...names, rule.metadata.name], containers: { ...containers, ...added?.containers } };
    pod.metadata.annotations = { ...pod.metadata.annotations, [rulesAnnotation]: JSON.stringify(applied) };
  }
  return rule;
}

/** Not pods that are being stopped, that no kubelet of the copy runs, or that are scripted already. Finished ones tell what their Job's next pod does. */
function isJudged(pod: Pod): boolean {
  const { deletionTimestamp, annotations = {} } = pod.metadata;
  if (deletionTimestamp || 'kubernetes.io/config.mirror' in annotations) return false;
  if (Object.keys(simulationAnnotations(annotations)).length > 0) return false;
  return !isPodTerminal(pod) || (controllerReference(pod)?.kind === 'Job' && !pod.status.reason);
}

function containersOf(pod: Pod): ReportedContainer[] {
  const { containers, initContainers = [] } = pod.spec;
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status;
  return [...initContainerStatuses, ...containerStatuses].flatMap((status) => {
    const spec = [...initContainers, ...containers].find(({ name }) => name === status.name);
    // A sidecar of a finished pod was stopped, whatever its exit code.
    if (!spec || (isPodTerminal(pod) && isSidecar(spec))) return [];
    return { pod, spec, status, isInit: initContainers.includes(spec) && !isSidecar(spec) };
  });
}

/** Equal for failures that differ only in their texts. `undefined` for one of volumes or the sandbox, which may be due to the node. */
function kindOf(failure: Failure | undefined): string | undefined {
  const reason = failure?.waiting?.reason.replace('ErrImagePull', 'ImagePullBackOff');
  if (!failure || reason === 'ContainerCreating' || reason === 'PodInitializing') return undefined;
  const { exitCode, oomKilled, exitAfter, startError, probeFailures: { liveness, startup } = {} } = failure;
  return [reason, exitCode, oomKilled, exitAfter, ...[startError, liveness, startup].map((text) => typeof text)].join();
}

/** The latest Job of a CronJob stands for the next ones. Any other Job that has ended creates no more pods. */
function ownerOf(pod: Pod, jobs: readonly Job[]): SimulatedPodMatch['owner'] {
  let owner = controllerReference(pod);
  const job = owner?.kind === 'Job' ? jobs.find(({ metadata }) => metadata.uid === owner?.uid) : undefined;
  if (job) {
    const parent = controllerReference(job);
    const isLater = (other: Job) =>
      controllerReference(other)?.uid === parent?.uid &&
      other.metadata.creationTimestamp > job.metadata.creationTimestamp;
    if (parent?.kind === 'CronJob' && !jobs.some(isLater)) owner = parent;
    else if (job.status.conditions?.some(({ type }) => type === 'Failed' || type === 'Complete')) return undefined;
  }
  return owner && { kind: owner.kind, name: owner.name };
}

/** Keeps the scheduler from the unschedulable pods whose obstacle may be missing from the input. */
export function holdUnschedulable(original: Original, notes: Notes): void {
  const { hasAllPods } = original;
  for (const { metadata, spec, status } of original.pods) {
    const { reason, message = '' } = status.conditions?.find(({ type }) => type === 'PodScheduled') ?? {};
    if (spec.nodeName || reason !== 'Unschedulable') continue;
    const lacksAny = (...kinds: string[]) => kinds.some((kind) => original.lacks(kind, metadata.namespace));
    const isUnknown =
      lacksAny('Node') ||
      (/Insufficient|Too many pods|free ports|pods? (anti-)?affinity|topology spread/.test(message) && !hasAllPods) ||
      (/volume/i.test(message) &&
        !message.includes('not found') &&
        lacksAny('PersistentVolumeClaim', 'PersistentVolume', 'StorageClass')) ||
      (/max volume count|free storage/.test(message) && lacksAny('CSINode', 'CSIDriver')) ||
      (!!spec.resourceClaims?.length && lacksAny('ResourceClaim', 'ResourceSlice'));
    if (!isUnknown) continue;
    metadata.annotations = { ...metadata.annotations, [importedPendingAnnotation]: 'true' };
    notes.add(`unschedulable pods kept Pending by the annotation ${importedPendingAnnotation}`);
  }
}
