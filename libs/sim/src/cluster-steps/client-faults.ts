import { Chaos, clusterOnBus, type Fault, faultName, serviceInstance } from '@orrery/chaos';
import { services } from '@orrery/cluster';
import { type Actions, faultDurations, faultLasts, type StepContext } from './step-context.ts';

/** What each service reads and writes. */
const resources = {
  'controller-manager': [
    'pods',
    'pods',
    'replicasets',
    'deployments',
    'statefulsets',
    'jobs',
    'persistentvolumeclaims',
    'nodes',
    'leases',
  ],
  scheduler: ['pods', 'pods', 'nodes', 'persistentvolumeclaims'],
  kubelet: ['pods'],
};

/** The faults of `orrery chaos` that hit one resource of one service, so that its caches disagree with each other. */
export const clientFaults = {
  'stale-cache': (context) => inject(context, { kind: 'watch-lag', delay: context.pick(['1s', '5s']) }),
  'broken-watch': (context) =>
    inject(context, { kind: context.pick(['watch-break', 'watch-expire'] as const), rate: 0.5 }),
  'api-errors': (context) =>
    inject(context, { kind: context.pick(['api-error', 'api-conflict', 'api-late'] as const), rate: 0.5 }),
} satisfies Actions;

async function inject(context: StepContext, fault: Fault): Promise<void> {
  const { world, pick, seed } = context;
  const service = pick(['controller-manager', 'controller-manager', 'scheduler', 'kubelet'] as const);
  const resource = pick(resources[service]);
  const duration = pick(faultDurations);
  const machines = world.machines.filter(({ name }) => name.startsWith(service));
  const chaos = new Chaos(
    clusterOnBus(
      world.client,
      machines.map(({ name }) => serviceInstance(services[service], name, true)),
    ),
  );
  await Promise.all([
    faultLasts(context, `${faultName('chaos', fault.kind)} on the ${resource} of ${service}`, duration),
    chaos.inject(
      { ...fault, service, resource, duration: `${duration}ms` },
      { seed: String(seed), signal: world.ended },
    ),
  ]);
}
