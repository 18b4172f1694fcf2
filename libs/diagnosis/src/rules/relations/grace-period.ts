import type { ApiObject } from '@orrery/api/objects';
import { stoppedService } from '../../engine/causes.ts';
import { disabledService } from '../../engine/faults.ts';
import { problem, progressing } from '../../engine/rule.ts';
import type { Statement } from '../../model/diagnosis.ts';
import type { ClusterView } from '../../view/cluster-view.ts';

/** How long a state may last before it is a problem. */
export const graceMs = {
  /** For a scheduler's first attempt. */
  scheduling: 10_000,
  /** Manifests are applied one by one, so a reference may dangle at first. */
  reference: 15_000,
  /** Mounts and sandboxes often fail once or twice, while a cache fills or a volume moves. */
  retries: 30_000,
  /** What a server may take to come up, beyond what its probe allows for. */
  warmUp: 30_000,
  /** After the end of a pod's own grace period. */
  removal: 30_000,
  /** For a controller to react. An operator that is installed with its objects also has to start and become the leader. */
  controller: 60_000,
  /** A new node is not ready until its network plugin runs. */
  join: 120_000,
  /** For work that takes minutes. It is also Helm's default timeout. */
  operation: 300_000,
} as const;

/** The states that get each period, for `docs/reference/diagnosis.md`. */
export const gracedStates: Readonly<Record<keyof typeof graceMs, string>> = {
  scheduling: 'a pod that names an unknown scheduler',
  reference: 'a selector, route, webhook, PVC or autoscaler that refers to nothing',
  retries: 'a mount or sandbox that fails',
  warmUp: "a container that is not ready, after its probe's initial delay and failure threshold",
  removal: 'a terminating pod, after its own grace period',
  controller:
    'no response from a controller, provisioner, signer or load balancer controller; a finalizer; an unavailable APIService',
  join: 'a new node that is not ready',
  operation:
    'a pod that waits for a gate, a volume, a new node or an init container; a volume or load balancer that is being created; a custom resource that is not ready but reports no error; a pending Helm release; an unapproved CSR; pods without metrics',
};

/** `progressing` until `limitMs` have passed since the timestamp, then `problem`. */
export function problemAfter(view: ClusterView, since: string | undefined, limitMs: number): typeof problem {
  return view.ageMs(since) >= limitMs ? problem : progressing;
}

/** When a client last changed the spec, as far as `managedFields` show it. */
export function lastSpecChange({ metadata }: ApiObject): string | undefined {
  const writes = (metadata.managedFields ?? []).filter(({ fieldsV1 }) => 'f:spec' in Object(fieldsV1));
  return (
    writes
      .flatMap(({ time }) => time ?? [])
      .sort()
      .at(-1) ?? metadata.creationTimestamp
  );
}

/** The cause, if a service owes work since that time. A fault counts only after a while, since another instance may take over. */
export function absentService(view: ClusterView, name: string, since: string | undefined): Statement | undefined {
  return view.ageMs(since) >= graceMs.reference ? disabledService(view, name) : stoppedService(view, name);
}
