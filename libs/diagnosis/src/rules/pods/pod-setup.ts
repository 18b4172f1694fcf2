import {
  ConfigMap,
  type coreV1,
  PersistentVolumeClaim,
  type Pod,
  requiredKeys,
  Secret,
  ServiceAccount,
} from '@orrery/api/objects';
import { blockedBy, reportedMissing, reportedMissingKey } from '../../engine/references.ts';
import { type Finding, problem, progressing } from '../../engine/rule.ts';
import { conditionOf, eventEvidence } from '../../engine/status.ts';
import { idOf, type ObjectId, objectId } from '../../model/object-id.ts';
import { ageText } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import type { ObjectEvent } from '../../view/object-event.ts';
import { disabledNode } from '../nodes/node-rule.ts';
import { certificatesOf } from '../relations/certificates.ts';
import { graceMs } from '../relations/grace-period.ts';
import { rolloutHints } from '../scheduling/rival-pods.ts';
import { claimIdsOf } from '../scheduling/unscheduled-pod.ts';
import { containersOf } from './pod-container.ts';

const symptoms = new Map([
  ['FailedMount', 'cannot mount a volume'],
  ['FailedMapVolume', 'cannot map a block volume'],
  ['FailedAttachVolume', 'cannot attach a volume'],
  ['FailedCreatePodSandBox', 'cannot get a sandbox'],
  ['FailedCreatePodContainer', 'cannot get a cgroup'],
  ['FailedPrepareDynamicResources', 'cannot get its devices'],
  ['FailedSync', 'cannot be synced by its kubelet'],
  ['NetworkNotReady', 'cannot get a network'],
]);
const volumeReasons = ['FailedMount', 'FailedMapVolume', 'FailedAttachVolume'];
const progressReasons = ['Pulling', 'Pulled', 'Created', 'Started', 'SuccessfulAttachVolume'];

/** Of a pod that has a node, and waits for volumes, a sandbox or an image. */
export function podSetup(view: ClusterView, pod: Pod): Finding {
  const events = view.events(pod).filter(({ reason }) => symptoms.has(reason) || progressReasons.includes(reason));
  // The kubelet's summary of a timeout hides the Event that has the error.
  const event =
    events.find(({ message }) => !/^Unable to attach or mount.*(timed out|deadline exceeded)/.test(message)) ??
    events[0];
  const symptom = event && symptoms.get(event.reason);
  const evidence = eventEvidence(event);
  const waitedMs = view.ageMs(conditionOf(pod, 'PodScheduled')?.lastTransitionTime ?? pod.metadata.creationTimestamp);
  const hasSandbox = Boolean(pod.status?.podIP) && !pod.spec.hostNetwork;
  const volume = hasSandbox ? undefined : (missingSource(view, pod) ?? (event && reportedSource(view, pod, event)));
  if (volume) return { ...volume, evidence };
  const dependsOn = claimIdsOf(pod).filter(
    (id) => view.get(PersistentVolumeClaim, id.namespace, id.name)?.status?.phase !== 'Bound',
  );
  if (event && symptom) {
    const fields = volumeReasons.includes(event.reason) ? ['spec.volumes'] : undefined;
    const details = { evidence, dependsOn, symptom, fields };
    const rivals = event.message.includes('already used by pod') ? rolloutHints(view, pod) : [];
    return (waitedMs > graceMs.retries ? problem : progressing)(
      event.reason,
      [`${symptom}: ${event.message}`, ...rivals].join('; '),
      details,
    );
  }
  if (event?.reason === 'Pulling') {
    return progressing(
      'Pulling',
      `has been ${event.message.replace('Pulling', 'pulling')} for ${ageText(Math.max(0, view.nowMs - event.timeMs))}`,
    );
  }
  const hooked = containersOf(pod).find(
    ({ spec, status }) =>
      spec.lifecycle?.postStart &&
      status.state?.waiting &&
      event?.reason === 'Started' &&
      event.fieldPath.endsWith(`{${spec.name}}`),
  );
  const unreadyMs = view.ageMs(conditionOf(pod, 'Ready')?.lastTransitionTime ?? pod.metadata.creationTimestamp);
  const idleMs = Math.min(unreadyMs, event ? view.nowMs - event.timeMs : waitedMs);
  const cause = idleMs > graceMs.retries ? disabledNode(view, pod.spec.nodeName ?? '') : undefined;
  const text = hooked
    ? `waits for the postStart hook of ${hooked.title} to finish`
    : `waits for Node ${pod.spec.nodeName} to start its containers`;
  return (cause || idleMs > graceMs.operation ? problem : progressing)('ContainerCreating', text, {
    cause,
    dependsOn,
    isSymptom: !hooked,
  });
}

/** The kubelet sets up only the volumes that a container mounts. */
function missingSource(view: ClusterView, pod: Pod): Finding | undefined {
  const mounted = new Set(containersOf(pod).flatMap(({ spec }) => spec.volumeMounts?.map(({ name }) => name) ?? []));
  const findings = (pod.spec.volumes ?? [])
    .filter(({ name }) => mounted.has(name))
    .flatMap((volume) =>
      sourcesOf(pod, volume)
        // A controller publishes the CA's ConfigMap just after its namespace is created.
        .filter(({ id }) => id.name !== 'kube-root-ca.crt' && view.isMissing(id))
        .map(({ id }) => awaitedSource(view, volume, id)),
    );
  return findings.find(({ health }) => health === 'problem') ?? findings[0];
}

/** A Secret that a new Certificate names is about to be issued, unless that Certificate has a problem. */
function awaitedSource(view: ClusterView, volume: coreV1.Volume, id: ObjectId): Finding {
  const cause = reportedMissing(view, id);
  const certificates = certificatesOf(view, id);
  const failure = { ...mountFailure(volume), dependsOn: certificates.map(idOf) };
  const isNew = certificates.some(({ metadata }) => view.ageMs(metadata.creationTimestamp) < graceMs.operation);
  if (!cause || !isNew) return blockedBy(cause, failure);
  return { ...failure, health: 'progressing', text: `waits for Secret ${id.name} to be issued` };
}

function reportedSource(view: ClusterView, pod: Pod, { message }: ObjectEvent): Finding | undefined {
  const volume = pod.spec.volumes?.find(({ name }) => message.includes(`for volume "${name}"`));
  if (!volume) return undefined;
  const [, key] = /references non-existent \w+ key: ([\w.-]+)/.exec(message) ?? [];
  const account = objectId(ServiceAccount, pod.metadata.namespace, pod.spec.serviceAccountName ?? 'default');
  if (message.includes(`serviceaccounts "${account.name}" not found`))
    return blockedBy(reportedMissing(view, account), mountFailure(volume));
  for (const { id, keys } of sourcesOf(pod, volume)) {
    if (key && keys.includes(key)) return blockedBy(reportedMissingKey(view, id, key), mountFailure(volume));
    if (message.includes(`${id.kind.toLowerCase()} "${id.name}" not found`)) return awaitedSource(view, volume, id);
  }
  return undefined;
}

function sourcesOf({ metadata }: Pod, volume: coreV1.Volume): { id: ObjectId; keys: string[] }[] {
  return (['configMap', 'secret'] as const).flatMap((source) =>
    [...requiredKeys({ containers: [], volumes: [volume] }, source)].map(([name, keys]) => ({
      id: objectId(source === 'secret' ? Secret : ConfigMap, metadata.namespace, name),
      keys,
    })),
  );
}

function mountFailure({ name }: coreV1.Volume): Finding {
  return problem('FailedMount', `cannot mount volume ${name}`, { fields: [`spec.volumes[${name}]`] });
}
