import {
  CustomResourceDefinition,
  Namespace,
  Node,
  PriorityClass,
  ResourceQuota,
  ServiceAccount,
} from '@orrery/api/objects';
import { BusApiClient } from '@orrery/client';
import { launchInProcess, type ServicePlan, startStage } from '@orrery/cluster';
import { type ControllerProblem, isConditionTrue, problemText } from '@orrery/controller';
import { LeadingControllers, type Manifest, manifestsOf, type Operator, WebhookReviews } from '@orrery/operator';
import type { RunningService } from '@orrery/service';
import { quotaKey, workloadNamespace } from '../cluster-model/topology.ts';
import type { ClusterWorld } from './cluster-world.ts';
import { electedServices, servicePlans } from './service-plans.ts';

const pollMs = 100;
export const highPriority = 'simulation-high';

/** Starts all services and operators. Resolves when workloads can run; the caller moves time. */
export async function startWorld(world: ClusterWorld, operators: readonly Operator[], version?: string): Promise<void> {
  const reviews = new Map(operators.map((one) => [`${one.namespace}/${one.name}`, webhooksOf(world, one)]));
  const localWebhooks = (namespace: string, name: string) => reviews.get(`${namespace}/${name}`);
  const planning = servicePlans(world.topology, world.nodes, { localWebhooks }, version);
  world.time.hold(planning);
  const stages = Map.groupBy(await planning, ({ service }) => startStage(service));
  for (const plans of stages.values()) await Promise.all(plans.map((plan) => startService(world, plan)));
  await prepareNamespace(world);
  await until(world, () => world.objects.list(Node).filter(isUsable).length === world.nodes.length);
  for (const operator of operators) await deploy(world, operator);
}

export function isUsable({ spec, status }: Node): boolean {
  return isConditionTrue(status.conditions, 'Ready') && !spec.taints?.length;
}

function startService(world: ClusterWorld, plan: ServicePlan): Promise<void> {
  const started = Promise.withResolvers<void>();
  if (electedServices.includes(plan.service))
    world.candidates.leases.set(plan.unit, { namespace: 'kube-system', name: `kube-${plan.service}` });
  const machine = world.addMachine(plan.unit, (host, bus) => {
    const context = { host, bus, subjects: world.subjects, instance: plan.instance };
    let running: RunningService | undefined;
    return {
      start: async () => {
        running = await launchInProcess(plan, context, world.links, { processId: 0, version: 'test' });
        started.resolve();
      },
      stop: async () => running?.stop(),
    };
  });
  machine.start();
  return started.promise;
}

async function prepareNamespace(world: ClusterWorld): Promise<void> {
  const { objects, client, topology } = world;
  await client.api.create(Namespace, { metadata: { name: workloadNamespace } });
  await client.api.create(PriorityClass, { metadata: { name: highPriority }, value: 1000 });
  await until(world, () => objects.list(ServiceAccount, workloadNamespace).length > 0);
  if (topology.podsMax === undefined) return;
  await client.api.create(ResourceQuota, { metadata: quotaKey, spec: { hard: { pods: String(topology.podsMax) } } });
  await until(world, () => objects.get(ResourceQuota, quotaKey)?.status?.used !== undefined);
}

async function deploy(world: ClusterWorld, operator: Operator): Promise<void> {
  const { name, namespace, namespaces = [], user } = operator;
  const needed = [namespace, ...namespaces].map((one) => ({ type: Namespace, object: { metadata: { name: one } } }));
  await install(world, [...needed, ...manifestsOf(operator)]);
  const onProblem = (problem: ControllerProblem) => world.timeline.addProblem(problemText(problem));
  for (const replica of [1, 2]) {
    const machine = world.addMachine(`operator/${name}-${replica}`, (host, bus) => {
      const api = new BusApiClient(bus, world.subjects, user, { timers: host.timers, fieldManager: name });
      return new LeadingControllers(operator, { host, api }, { onProblem });
    });
    world.candidates.leases.set(machine.name, { namespace, name });
    machine.start();
  }
}

async function install(world: ClusterWorld, manifests: readonly Manifest[]): Promise<void> {
  for (const { type, object } of manifests) {
    const { namespace = '', name = '' } = object.metadata;
    const patch = { type: 'apply', body: object, force: true } as const;
    await world.client.api.patch(type, { namespace, name }, patch, { fieldManager: 'simulator' });
    if (type !== CustomResourceDefinition) continue;
    const conditions = () => world.objects.get(CustomResourceDefinition, { name })?.status?.conditions;
    await until(world, () => isConditionTrue(conditions(), 'Established'));
  }
}

function webhooksOf({ client: { bus, subjects, host } }: ClusterWorld, { webhooks, user }: Operator): WebhookReviews {
  return new WebhookReviews(webhooks, new BusApiClient(bus, subjects, user, { timers: host.timers }), host.logger);
}

async function until({ time }: ClusterWorld, condition: () => boolean): Promise<void> {
  while (!condition()) await time.sleep(pollMs);
}
