import { ClusterRoleBinding, CustomResourceDefinition, Namespace } from '@orrery/api/objects';
import type { LocalWebhooks } from '@orrery/apiserver';
import { BusApiClient, type InformerContext, type Informers } from '@orrery/client';
import {
  type AnyReconciler,
  type ControllerProblem,
  ControllerRuntime,
  isConditionTrue,
  problemText,
} from '@orrery/controller';
import type { Manifest, Operator, RunningOperator, WebhookReviews } from '@orrery/operator';
import { recoveryTimers } from '@orrery/runtime';
import type { TestCluster } from './test-cluster.ts';

/** Makes a reconciler from the informers whose caches it reads. */
export type ReconcilerFactory = (informers: Informers) => AnyReconciler;

/** Problems that a wait in vain tells: the last ones. */
const problemsMax = 5;

/** The controllers and operators that a test runs in its cluster, beside the cluster's own. */
export class TestedControllers {
  private readonly running: { stop(): Promise<void> }[] = [];
  /** By namespace and name of the operator's Service. */
  private readonly reviews = new Map<string, WebhookReviews>();
  private lastProblems: readonly string[] = [];

  /** How the API servers find the webhooks of operators. */
  readonly webhooks: LocalWebhooks = (namespace, name) => this.reviews.get(`${namespace}/${name}`);

  constructor(private readonly cluster: TestCluster) {}

  /** Resolves when the caches are filled and the reconcilers work. */
  async run(context: InformerContext, reconcilers: readonly ReconcilerFactory[]): Promise<void> {
    const runtime = new ControllerRuntime(context, { onProblem: (problem) => this.note(problem) });
    this.running.push(runtime);
    for (const reconciler of reconcilers) runtime.register(reconciler);
    await runtime.start();
  }

  async install(operator: Operator): Promise<void> {
    if (operator?.user === undefined)
      throw new TypeError('an operator is made by defineOperator({ name, reconcilers })');
    // Loaded only by tests that have an operator.
    const { manifestsOf, WebhookReviews: Reviews } = await import('@orrery/operator');
    const { cluster } = this;
    const { api, host } = await this.connectAs(operator);
    this.reviews.set(`${operator.namespace}/${operator.name}`, new Reviews(operator.webhooks, api, host.logger));
    const namespaces = [operator.namespace, ...(operator.namespaces ?? [])].map(
      (name): Manifest => ({ type: Namespace, object: { metadata: { name } } }),
    );
    const manifests = manifestsOf(operator);
    // An earlier version's would hide a permission that this one lacks.
    if (!manifests.some(({ type }) => type === ClusterRoleBinding))
      await cluster.settle(cluster.api.delete(ClusterRoleBinding, { namespace: '', name: operator.name }));
    for (const { type, object } of [...namespaces, ...manifests]) {
      const { namespace = '', name = '' } = object.metadata;
      const patch = { type: 'apply', body: object, force: true } as const;
      await cluster.settle(cluster.api.patch(type, { namespace, name }, patch, { fieldManager: 'test' }));
      if (type !== CustomResourceDefinition) continue;
      await cluster.waitFor(CustomResourceDefinition, { namespace, name }, isServed);
    }
  }

  async start(operator: Operator): Promise<RunningOperator> {
    const { LeadingControllers } = await import('@orrery/operator');
    const onProblem = (problem: ControllerProblem) => this.note(problem);
    const instance = new LeadingControllers(operator, await this.connectAs(operator), { onProblem });
    this.running.push(instance);
    await this.cluster.settle(instance.start());
    return instance;
  }

  async stop(): Promise<void> {
    for (const one of this.running.splice(0).reverse()) await one.stop();
  }

  /** What has gone wrong in them last. */
  get problems(): readonly string[] {
    return this.lastProblems;
  }

  /** Without the registry log: the operator watches, as it does elsewhere, and so needs its rights for that. */
  private async connectAs({ name, user }: Operator) {
    const { bus, subjects, host } = await this.cluster.connect(name);
    return { host, api: new BusApiClient(bus, subjects, user, { timers: recoveryTimers(host), fieldManager: name }) };
  }

  private note(problem: ControllerProblem): void {
    this.lastProblems = [...new Set([...this.lastProblems, problemText(problem)])].slice(-problemsMax);
  }
}

export function isServed(definition: CustomResourceDefinition | undefined): boolean {
  return isConditionTrue(definition?.status?.conditions, 'Established');
}
