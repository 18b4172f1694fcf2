import { type ApiObject, type Deployment, type Pod, SimulatedPodRule } from '@orrery/api';
import { appliedRules, isAllowedSimulated, rulesAnnotation } from '@orrery/api/simulation';
import type { ObjectCache } from '../cache/object-cache.ts';
import { namespacedObjects, selects, servers, workloadsIn } from '../webhooks/local-backends.ts';
import type { ServiceResolver } from '../webhooks/service-resolver.ts';
import type { BackendService } from './simulated-backends.ts';

/** The parts of this server's own admission requests that the stub needs. */
export interface AdmissionRequest {
  readonly uid: string;
  readonly operation: string;
  readonly namespace?: string;
  readonly userInfo: { readonly username?: string };
  readonly object?: ApiObject | null;
}

const componentUser = /^system:(apiserver$|kube-|node:|serviceaccount:kube-system:)/;

/** What the stub of an admission webhook still allows in the mode `auto`. See ADR 0044. */
export class SimulatedAdmission {
  constructor(
    private readonly services: Pick<ServiceResolver, 'service'>,
    private readonly cache: ObjectCache,
  ) {}

  /** The user allows the webhook's pods to be simulated, or they are cert-manager's. Workloads count too, because a call can precede their pods. */
  isAllowed({ namespace, name }: BackendService): boolean {
    const service = this.services.service(namespace, name);
    const pods = [
      ...namespacedObjects<Pod>(this.cache, '', 'pods', namespace),
      ...workloadsIn(this.cache, namespace).map((workload) => this.podOf(workload)),
    ];
    // A chart's hooks often have the Service's labels, and users allow those for another reason.
    const serving = pods.filter((pod) => selects(service, pod) && pod.spec.restartPolicy === 'Always');
    return serving.some((pod) => servers(pod).some((one) => isAllowedSimulated(pod, one)));
  }

  /** The cluster would be stuck without this request: it is a component's update, deletion, Event or Lease, or it creates a pod of the webhook itself. */
  isEssential({ operation, userInfo, object, namespace }: AdmissionRequest, backend: BackendService): boolean {
    if (operation !== 'CREATE' || object?.kind === 'Event' || object?.kind === 'Lease')
      return componentUser.test(userInfo.username ?? '');
    if (object?.kind !== 'Pod' || namespace !== backend.namespace) return false;
    return selects(this.services.service(namespace, backend.name), object as Pod);
  }

  private podOf({ kind, metadata: { namespace, name }, spec: { template } }: Deployment): Pod {
    const metadata = { ...template.metadata, namespace, generateName: `${name}-` };
    const pod = { metadata, spec: template.spec } as Pod;
    const stored = this.cache.resource(SimulatedPodRule.group, SimulatedPodRule.resource).range('');
    const rules = stored.map(({ object }) => object as SimulatedPodRule);
    const applied = JSON.stringify(appliedRules(rules, pod, [{ kind, name }]) ?? {});
    return {
      ...pod,
      metadata: { ...pod.metadata, annotations: { ...metadata.annotations, [rulesAnnotation]: applied } },
    };
  }
}
