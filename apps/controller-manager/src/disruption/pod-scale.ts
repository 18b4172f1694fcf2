import {
  type ApiObject,
  Deployment,
  isNotFound,
  type OwnerReference,
  type Pod,
  parseApiVersion,
  ReplicaSet,
  ReplicationController,
  StatefulSet,
} from '@orrery/api/objects';
import { controllerOf, type DynamicClient, type Informers, type Lister } from '@orrery/client';
import { isNotServed } from '../horizontal-pod-autoscaler/api-failure.ts';
import { ScaleTargets } from '../horizontal-pod-autoscaler/scale-targets.ts';

/** The controller of a pod is gone. */
export class ControllerNotFoundError extends Error {
  override readonly name = 'ControllerNotFoundError';
  constructor(readonly pod: string) {
    super(`found no controllers for pod ${JSON.stringify(pod)}`);
  }
}

/** The controller of a pod is of a kind that has no size, such as a Job. */
export class NoScaleError extends Error {
  override readonly name = 'NoScaleError';
  constructor(readonly resource: string) {
    super(`${resource} does not implement the scale subresource`);
  }
}

type Scaled = ApiObject & { readonly spec: { readonly replicas?: number } };

/** How many pods the controllers of pods want: from informers for the built-in kinds, and from the `scale` subresource for all others. */
export class PodScale {
  private readonly listers: Readonly<Record<string, Lister<Scaled>>>;
  private readonly targets: ScaleTargets;

  constructor(informers: Informers, api: DynamicClient) {
    this.targets = new ScaleTargets(api);
    this.listers = {
      'apps/Deployment': informers.for(Deployment).lister,
      'apps/ReplicaSet': informers.for(ReplicaSet).lister,
      'apps/StatefulSet': informers.for(StatefulSet).lister,
      '/ReplicationController': informers.for(ReplicationController).lister,
    };
  }

  /** The sum over the controllers of `pods`, each once. Rejects with a message for users where the size of one is not known. */
  async of(pods: readonly Pod[]): Promise<{ readonly total: number; readonly unmanaged: readonly string[] }> {
    const sizes = new Map<string, number>();
    const unmanaged: string[] = [];
    for (const pod of pods) {
      const owner = controllerOf(pod);
      const top = this.topController(pod);
      if (owner === undefined) unmanaged.push(pod.metadata.name);
      else if (top !== undefined) sizes.set(top.metadata.uid, top.spec.replicas ?? 1);
      else if (!sizes.has(owner.uid)) sizes.set(owner.uid, await this.scaleOf(owner, pod));
    }
    return { total: [...sizes.values()].reduce((sum, size) => sum + size, 0), unmanaged };
  }

  /** Does an informer report changes of the size of the pod's controller? */
  isWatched(pod: Pod): boolean {
    const owner = controllerOf(pod);
    return owner === undefined || this.listerOf(owner) !== undefined;
  }

  private async scaleOf(owner: OwnerReference, { metadata: { namespace = '', name } }: Pod): Promise<number> {
    const target = await this.targets.find(owner, namespace).catch(async (error: Error) => {
      if (isNotServed(error.cause)) {
        throw new NoScaleError(await this.targets.qualifiedResource(owner.apiVersion, owner.kind));
      }
      if (!isNotFound(error.cause)) throw error;
    });
    if (target?.scale.metadata.uid !== owner.uid) throw new ControllerNotFoundError(name);
    return target.scale.spec?.replicas ?? 0;
  }

  /** A ReplicaSet counts for itself unless it belongs to a Deployment. */
  private topController(pod: Pod): Scaled | undefined {
    const direct = this.find(controllerOf(pod), pod.metadata.namespace);
    const above = direct && controllerOf(direct);
    if (above?.kind !== 'Deployment') return direct;
    return this.find(above, pod.metadata.namespace);
  }

  private find(owner: OwnerReference | undefined, namespace = ''): Scaled | undefined {
    if (owner === undefined) return undefined;
    const found = this.listerOf(owner)?.get({ namespace, name: owner.name });
    return found?.metadata.uid === owner.uid ? found : undefined;
  }

  private listerOf({ apiVersion, kind }: OwnerReference): Lister<Scaled> | undefined {
    return this.listers[`${parseApiVersion(apiVersion)?.group}/${kind}`];
  }
}
