import { type BusService, subjectToken } from '@orrery/bus';
import { brokerInstance, type ChaosCluster, type Reply, type ServiceInstance, serviceInstance } from '@orrery/chaos';
import { services, type UnitStatus } from '@orrery/cluster';
import { plain } from '@orrery/runtime';
import type { RelayedReply } from '../../launcher/verbs/relay-chaos.ts';
import type { ClusterHosts } from './cluster-hosts.driver.ts';
import { type SurveyedHost, surveyHosts } from './host-survey.ts';
import type { OtherHost } from './other-host.driver.ts';

/** Longer than the host's launcher waits for the instance. */
const relayTimeoutMs = 4_000;

/** Adds the instances of the other hosts. Each is reached through its own launcher, so a fault of NATS does not hide it. */
export async function acrossHosts(own: ChaosCluster, hosts: ClusterHosts): Promise<ChaosCluster> {
  const survey = async () => {
    const surveyed = await surveyHosts(hosts.others());
    return {
      instances: [...own.instances, ...surveyed.flatMap((one) => instancesOfHost(one, hosts.hasGrown))],
      unreachable: surveyed.flatMap(({ host, problem }) =>
        problem ? { node: host.node, isServer: host.isServer, problem } : [],
      ),
    };
  };
  const ask: ChaosCluster['ask'] = async (topic, to, data) =>
    to.host ? askOnHost(hosts.other(to.host.node), relayRequest(topic, to, data)) : own.ask(topic, to, data);
  return { ...own, ...(await survey()), survey, ask };
}

/** A worker counts only with the services of its own node. */
export function instancesOfHost({ host, report }: SurveyedHost, hasGrown: boolean): ServiceInstance[] {
  const { node, isServer } = host;
  return (report?.units ?? []).flatMap((unit) =>
    instancesOfUnit(unit, report?.processes === true)
      .filter(({ service, instance }) => isServer || service.name === 'nats' || (service.perNode && instance === node))
      .map((one) => ({
        ...one,
        unit: host.nameOf(one.unit),
        host: { node, isServer },
        isExcused: !hasGrown && !unit.healthy,
      })),
  );
}

/** None for what takes no faults, such as a load balancer. */
export function instancesOfUnit(
  { service: name, instance, serves }: UnitStatus,
  ownProcess: boolean,
): ServiceInstance[] {
  if (name === 'nats') return [brokerInstance(instance)];
  const service = serviceNamed(name, serves);
  return service ? [serviceInstance(service, instance, ownProcess)] : [];
}

export function relayRequest(
  topic: string,
  { service, instance }: Pick<ServiceInstance, 'service' | 'instance'>,
  data: Uint8Array,
) {
  const subject = `${topic}.${subjectToken(service.name)}.${subjectToken(instance)}`;
  return ['chaos', subject, Buffer.from(data).toString('base64url')] as const;
}

export function replyOf({ base64, refusal }: RelayedReply): Reply {
  return {
    data: base64 === undefined ? undefined : Buffer.from(base64, 'base64url'),
    refusal: refusal && plain(refusal),
  };
}

/** The instances of a host that is gone or unreachable are silent. */
export async function askOnHost(host: OtherHost | undefined, request: ReturnType<typeof relayRequest>): Promise<Reply> {
  return replyOf((await host?.ask(request, relayTimeoutMs).catch(() => undefined)) ?? {});
}

/** Of a user's service, faults need only the subjects that it `serves`: its code is not loaded. */
export function serviceNamed(name: string, serves: unknown): BusService | undefined {
  if (Array.isArray(serves))
    return {
      name,
      streams: [],
      rights: ({ cluster }) => ({ publish: [], subscribe: serves.map((one) => `${cluster}.${one}`) }),
    };
  return Object.values<BusService>(services).find((service) => service.name === name);
}
