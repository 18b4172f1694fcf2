import {
  type BusRights,
  type BusRole,
  type BusService,
  type DeclaredStream,
  deadLetterSuffix,
  endsStreamsOf,
  mergedRights,
  probeMessageSubjects,
  repliesTo,
  rightsOf,
  type Subjects,
  streamSubjects,
  surveySubjects,
} from '@orrery/bus';
import { simulatedRuntimeOnBus } from '@orrery/container-runtime';
import type { ServicePlan } from '../cluster-plan/service-plan.ts';
import { withSimulatedMetricsRights } from '../cluster-plan/simulated-metrics-rights.ts';
import { services } from '../services.ts';

/** The launcher itself, on the bus: it may ask every service, and the API as administrator. */
const launcher = {
  name: 'orrery',
  user: 'system:admin',
  follows: 'everything',
  rights: (subjects) => ({
    publish: [
      ...['status', 'control', 'chaos', 'logs', 'state'].map((topic) => `${subjects.cluster}.${topic}.>`),
      subjects.backup(),
      subjects.history(),
      subjects.dashboard(),
      ...surveySubjects,
      '$JS.API.STREAM.MSG.GET.*',
      endsStreamsOf(),
      repliesTo('apiserver'),
    ],
    subscribe: [subjects.controlApi(), subjects.fork()],
  }),
} satisfies BusService;

/** All who use the bus of a cluster: Orrery's services, those that the plans bring along, and the launcher. */
export function busServices(plans: readonly ServicePlan[]): BusService[] {
  const brought = new Set(plans.flatMap(({ definition }) => definition ?? []));
  const own = Object.values(services).map((service) =>
    withSimulatedRoutingRights(withSimulatedMetricsRights(service, plans), plans),
  );
  const rights = (subjects: Subjects) => {
    const publish = declaredStreams(plans)
      .filter(({ name }) => name.endsWith(deadLetterSuffix))
      .map(({ name }) => streamSubjects.stream({ cluster: subjects.cluster, name }, 'MSG.DELETE'));
    const probes = probeMessageSubjects(subjects.cluster, [...brought]);
    return mergedRights(launcher.rights(subjects), { publish: [...publish, ...probes], subscribe: [] });
  };
  return [...own, ...brought, { ...launcher, rights }];
}

function withSimulatedRoutingRights(service: BusService, plans: readonly ServicePlan[]): BusService {
  if (service.name !== 'container-runtime') return service;
  const nodes = plans.flatMap((plan) =>
    plan.service === 'container-runtime' && plan.settings.driver.kind === 'simulated' ? plan.settings.nodeName : [],
  );
  return nodes.length === 0 ? service : { ...service, ...simulatedRuntimeOnBus(nodes) };
}

/** The streams of the users' services, each once. */
export function declaredStreams(plans: readonly ServicePlan[]): DeclaredStream[] {
  const all = plans.flatMap(({ definition }) => definition?.streams ?? []);
  return [...new Map(all.map((stream) => [stream.name, stream])).values()];
}

/** What the in-memory bus holds a service to. It checks only those that run on their own Nest: others may rely on it not to. */
export function rightsInMemory(
  plans: readonly ServicePlan[],
  subjects: Subjects,
  role: BusRole,
): BusRights | undefined {
  const definition = plans.find((plan) => plan.role === role)?.definition;
  return definition?.nest && rightsOf(subjects, definition);
}
