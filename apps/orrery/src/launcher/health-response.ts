import { isNote } from '@orrery/diagnosis/basics';
import { dashboardv1, encodeMessage } from '@orrery/proto';
import { consumerStatus } from '../channels/admin/consumer-status.ts';
import { examineCluster } from '../channels/hosts/examine-cluster.ts';
import { type HostedUnit, surveyHosts, unitsOfHost } from '../channels/hosts/host-survey.ts';
import type { RunningCluster } from './running-cluster.driver.ts';

/** Two surveys of the event streams fit into the time for which the dashboard waits. */
const surveyTimeoutMs = 5_000;

/** To the dashboard's `HealthRequest`. Takes a few seconds where an instance or host is silent. */
export async function healthResponse(cluster: RunningCluster, request: Uint8Array): Promise<Uint8Array> {
  const { topic } = dashboardv1.HealthRequest.decode(request);
  return encodeMessage(dashboardv1.HealthResponse, {
    problems: topic === dashboardv1.HealthRequest_Topic.TOPIC_PROBLEMS ? await problemsOf(cluster) : [],
    hosts: topic === dashboardv1.HealthRequest_Topic.TOPIC_HOSTS ? await hostsOf(cluster) : [],
  });
}

async function problemsOf({ layout }: RunningCluster): Promise<dashboardv1.ServiceProblem[]> {
  const [examined, events] = await Promise.all([
    examineCluster(layout),
    consumerStatus(layout.adminSocket, surveyTimeoutMs),
  ]);
  const isOnlyProblem = examined.every(isNote);
  return [
    ...examined.map((problem) => ({ ...problem, isNote: isNote(problem) })),
    ...events.problems.map((sentence) =>
      events.unreadable.includes(sentence)
        ? { reason: 'StreamUnreadable', sentence, isCause: isOnlyProblem, isNote: false }
        : { reason: 'Events', sentence, isCause: false, isNote: true },
    ),
  ];
}

async function hostsOf({ launcher, hosts }: RunningCluster): Promise<dashboardv1.HostStatus[]> {
  const [own, others] = await Promise.all([launcher.status(), surveyHosts(hosts.others())]);
  return [
    { ...hosts.own(), problem: '', isStarting: false, instances: own.map(instanceOf) },
    ...others.map((surveyed) => {
      const { node, address, isServer } = surveyed.host;
      const units = unitsOfHost(surveyed).filter(({ service }) => service !== 'host');
      const state = { problem: surveyed.problem ?? '', isStarting: surveyed.report?.isStarted === false };
      return { node, address, isServer, ...state, instances: units.map(instanceOf) };
    }),
  ];
}

function instanceOf(unit: HostedUnit): dashboardv1.InstanceStatus {
  const { instance, service, state, healthy, hasLostEvents, message, leader } = unit;
  const health = { isRunning: state === 'running', isHealthy: healthy && !hasLostEvents };
  return { unit: instance, service, ...health, message, isLeader: leader };
}
