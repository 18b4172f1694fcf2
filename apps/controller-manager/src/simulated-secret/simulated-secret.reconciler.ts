import { type ObjectKey, Pod, requiredKeys, Secret } from '@orrery/api/objects';
import { type EventRecorder, type Informers, isTerminating, type Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler, requeueAfter } from '@orrery/controller';
import { type Clock, type Milliseconds, parseTime } from '@orrery/runtime';
import { completedPlaceholder, newPlaceholder } from './plan-placeholder.ts';
import { SecretCreators } from './secret-creators.ts';

/** Age of a pod before which it gets no placeholder: a client that applies several objects may be about to create the real Secret. */
const gracePeriod: Milliseconds = 3_000;
const recheckDelayMax: Milliseconds = 30_000;

/** Creates placeholders for Secrets that pods wait for and that a simulated program would have created. See ADR 0044. */
@Reconciler({
  for: Pod,
  name: 'simulated-secret-controller',
})
export class SimulatedSecretReconciler {
  private readonly pods: Lister<Pod>;
  private readonly creators: SecretCreators;

  constructor(
    informers: Informers,
    private readonly events: EventRecorder,
    private readonly clock: Clock,
  ) {
    this.pods = informers.for(Pod).lister;
    this.creators = new SecretCreators(informers);
  }

  async reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    const pod = this.pods.get(key);
    if (pod === undefined || isTerminating(pod)) return done();
    await this.creators.observe(pod, context.api);
    if (pod.status.phase !== 'Pending') return done();

    const age = this.clock.now() - (parseTime(pod.metadata.creationTimestamp ?? '') ?? 0);
    let isWaiting = false;
    for (const [name, keys] of requiredKeys(pod.spec, 'secret')) {
      if (context.signal.aborted) return done();
      const secret = await context.api.get(Secret, { namespace: key.namespace, name });
      const completed = secret && completedPlaceholder(secret, keys);
      if (completed !== undefined) await context.api.update(Secret, completed);
      if (secret !== undefined) continue;
      if (age < gracePeriod) return requeueAfter(gracePeriod - age);
      if (!(await this.createPlaceholder(pod, name, keys, context))) isWaiting = true;
    }
    // The creator may still be installed, start, or get its permissions.
    return isWaiting ? requeueAfter(Math.min(age, recheckDelayMax)) : done();
  }

  /** False where no simulated program would have created the Secret. */
  private async createPlaceholder(
    pod: Pod,
    name: string,
    keys: readonly string[],
    { api, signal }: ReconcileContext,
  ): Promise<boolean> {
    const creator = await this.creators.find(pod, name, api);
    if (creator === undefined || signal.aborted) return false;
    await api.create(Secret, newPlaceholder({ namespace: pod.metadata.namespace ?? '', name }, keys, creator));
    const message = `Created a placeholder for the missing secret "${name}": ${creator} would probably have created it, but pods are simulated`;
    this.events.event(pod, 'Warning', 'SimulatedSecret', message);
    return true;
  }
}
