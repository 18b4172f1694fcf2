import {
  type Bus,
  type BusService,
  type EventSurvey,
  isUnanswered,
  type ProbeMessage,
  type ProbeReply,
  RemoteError,
  type Subjects,
  sendProbeMessage,
  surveyEvents,
} from '@orrery/bus';
import { type ApiWatcher, BusApiClient, type DynamicClient } from '@orrery/client';
import type { ProblemReport, ServiceProblem } from '@orrery/diagnosis';
import type { OperationLog } from '@orrery/history';
import type { Host, Milliseconds } from '@orrery/runtime';
import { probeUserAgent } from '@orrery/service';

/** One instance of a service. */
export interface ServiceInstance {
  /** Unique in the cluster, as `orrery status` shows it: `kubelet-node-1`. */
  readonly unit: string;
  readonly service: BusService;
  /** Its token in subjects: `storage-1`, or the node's name. */
  readonly instance: string;
  /** No other service lives in its process. */
  readonly ownProcess: boolean;
  /** Left out: it is on this host. */
  readonly host?: ChaosHost;
  /** It was unhealthy beforehand, on a worker of a single server: that fails no fault and no probe. */
  readonly isExcused?: boolean;
}

/** Another host of the cluster. */
interface ChaosHost {
  readonly node: string;
  readonly isServer: boolean;
}

/** What came of a question to an instance: its answer, its refusal, or silence. */
export type Reply = { readonly data?: Uint8Array; readonly refusal?: string };

/** A cluster as chaos reaches it, with an administrator's rights. */
export interface ChaosCluster {
  readonly host: Pick<Host, 'clock' | 'timers' | 'ids' | 'random' | 'logger' | 'disk'>;
  /** Tries each request once: a probe has to see what fails. */
  readonly api: DynamicClient & ApiWatcher;
  readonly instances: readonly ServiceInstance[];
  /** The hosts whose services are missing from `instances`. */
  readonly unreachable?: readonly (ChaosHost & { readonly problem: string })[];
  /** Both as they are now, for a caller that outlives changes of the hosts. */
  survey?(): Promise<Pick<ChaosCluster, 'instances' | 'unreachable'>>;
  /** The path that command probes get as `KUBECONFIG`. */
  readonly kubeconfig?: string;
  /** Gets an entry for each experiment and each round of a fault. */
  readonly operations?: OperationLog | undefined;
  /** The user of those entries. Default `system:admin`. */
  readonly user?: string | undefined;
  /** The cluster's time, where `host.clock` is not its clock. */
  clusterNow?(): Promise<Milliseconds>;
  /** For the report of an experiment that does not pass. */
  readonly diagnose?: ((namespace?: string) => Promise<ProblemReport>) | undefined;
  /** What `orrery why` says of the services and hosts, by symptoms alone. It asks every instance, and may take seconds. */
  readonly examine?: (() => Promise<ServiceProblem[]>) | undefined;
  /** This process reaches real pods through cluster IPs and load balancer addresses. */
  readonly routesServices?: boolean;
  /** Left out: none of the instances has event streams. */
  readonly events?: (() => Promise<EventSurvey>) | undefined;
  /** A sentence while this host is too busy for times to mean anything. Left out: time is virtual. */
  readonly overload?: (() => string | undefined) | undefined;
  /** Sends an event or a request to the users' services. */
  send(message: ProbeMessage): Promise<ProbeReply>;
  ask(topic: 'chaos' | 'status', instance: ServiceInstance, data: Uint8Array): Promise<Reply>;
}

export function userOf({ user = 'system:admin' }: ChaosCluster): string {
  return user;
}

/** After it an instance or the API counts as silent. */
export const answerTimeout: Milliseconds = 3_000;

/** `unit` is named as the launcher does it: a service of nodes is followed by its node. */
export function serviceInstance(service: BusService, unit: string, ownProcess: boolean): ServiceInstance {
  return { unit, service, instance: service.perNode ? unit.slice(service.name.length + 1) : unit, ownProcess };
}

/** A NATS server of a launcher, which carries out its orders. */
export function brokerInstance(unit: string): ServiceInstance {
  return serviceInstance({ name: 'nats' }, unit, true);
}

/** Over a connection of the broker's user `orrery`. */
export function clusterOnBus(
  { host, bus, subjects }: { readonly host: Host; readonly bus: Bus; readonly subjects: Subjects },
  instances: readonly ServiceInstance[],
): ChaosCluster {
  const options = { timers: host.timers, attemptsMax: 1, timeoutMs: answerTimeout, userAgent: probeUserAgent };
  const planned = instances.map(({ service, instance }) => ({ service: service.name, instance }));
  const events = () => surveyEvents({ bus, subjects, timers: host.timers, instances: planned, identifies: true });
  return {
    ...(instances.some(({ service }) => service.streams) && { events }),
    host,
    instances,
    api: new BusApiClient(bus, subjects, 'system:admin', options),
    send: (message) =>
      sendProbeMessage(
        { bus, subjects },
        instances.map(({ service }) => service),
        message,
      ),
    ask: (topic, { service, instance }, data) => askOnBus(bus, subjects[topic](service.name, instance), data),
  };
}

export async function askOnBus(bus: Pick<Bus, 'request'>, subject: string, data: Uint8Array): Promise<Reply> {
  try {
    return { data: await bus.request(subject, data, { timeoutMs: answerTimeout }) };
  } catch (error) {
    if (error instanceof RemoteError) return { refusal: error.remoteMessage };
    if (isUnanswered(error)) return {};
    throw error;
  }
}
