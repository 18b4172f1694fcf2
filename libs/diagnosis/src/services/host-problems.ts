import type { ExaminedHost } from './examined-cluster.ts';
import { clockSkewMinMs, skewText } from './instance-signs.ts';
import type { ServiceProblem } from './service-problem.ts';

/** The first host is the one that asks. */
export function hostProblems(hosts: readonly ExaminedHost[]): ServiceProblem[] {
  const usual = usualOffset(hosts);
  return hosts.flatMap(({ node: host, trouble, clockOffsetMs = usual }, index): ServiceProblem[] => {
    const named = { instances: [], host, isCause: true, ageMs: 0 };
    if (trouble?.isUp) {
      const place = index === 0 ? 'this host' : host;
      const sentence = `The launcher of ${place} does not answer, although its process runs: it is frozen or overloaded, and its services were not checked. If that lasts, orrery down there stops it.`;
      return [{ ...named, reason: 'LauncherUnresponsive', sentence }];
    }
    if (trouble) {
      const state = trouble.isStarting ? 'is starting.' : `is unreachable: ${trouble.message}`;
      return [{ ...named, reason: 'HostUnreachable', sentence: `The host ${host ?? 'of this command'} ${state}` }];
    }
    if (Math.abs(clockOffsetMs - usual) < clockSkewMinMs) return [];
    const others = hosts.length > 2 ? "the other hosts'" : "this host's";
    const sentence = `The clock of the host ${host} is ${skewText(clockOffsetMs - usual)} ${others}; synchronize the hosts with NTP.`;
    return [{ ...named, reason: 'ClockSkew', sentence }];
  });
}

/** `isDown` tells a storage member that is known not to work. A server without a report has one member. */
export function quorumProblem(
  hosts: readonly ExaminedHost[],
  isDown: (instance: string) => boolean,
): ServiceProblem | undefined {
  const members = hosts.flatMap(({ instances }) => instances.filter(({ service }) => service === 'storage'));
  const silent = hosts.filter(({ isServer, instances }) => isServer && instances.length === 0);
  const instances = members.map(({ instance }) => instance).filter(isDown);
  const [count, missing] = [members.length + silent.length, instances.length + silent.length];
  // A launcher may be silent while its member works.
  const hasLeader = members.some(({ healthy }) => healthy);
  if (members.length === 0 || count === 1 || missing * 2 < count || hasLeader) return undefined;
  const names = [...instances, ...silent.map(({ node }) => `the member on ${node}`)].join(', ');
  const sentence = `Storage has lost its quorum, so writes fail: it needs ${Math.floor(count / 2) + 1} of its ${count} members. Missing: ${names}.`;
  return { reason: 'QuorumLost', instances, isCause: true, ageMs: 0, sentence };
}

/** The offset with which the most hosts agree; the asking host's in a tie. */
function usualOffset(hosts: readonly ExaminedHost[]): number {
  const offsets = hosts.flatMap(({ clockOffsetMs }) => clockOffsetMs ?? []);
  const support = (offset: number) => offsets.filter((other) => Math.abs(other - offset) < clockSkewMinMs).length;
  return offsets.toSorted((a, b) => support(b) - support(a))[0] ?? 0;
}
