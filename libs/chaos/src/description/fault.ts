import { parseLabelSelector } from '@orrery/api/objects';
import { field } from '@orrery/operator';
import type { Milliseconds } from '@orrery/runtime';
import { faultLimits } from '@orrery/service';
import { ChaosError, messageOf } from './chaos-error.ts';
import { checkDurations, checkValue, durationField, millisecondsOf, textField } from './check-value.ts';

const parameters = ['peer', 'direction', 'rate', 'delay', 'resource', 'offset', 'megabytes', 'duration'] as const;
type Parameter = (typeof parameters)[number];

export interface FaultKind {
  readonly about: string;
  readonly takes: readonly Parameter[];
  /** Default of `rate`. Left out: 1. */
  readonly rate?: number;
}

const onBus = ['peer', 'direction', 'duration'] as const;
const onApi = ['rate', 'resource', 'duration'] as const;

export const faultKinds = {
  cut: { about: 'no message gets through', takes: onBus },
  delay: { about: 'messages come late', takes: [...onBus, 'rate', 'delay'] },
  lose: { about: 'messages are lost', takes: [...onBus, 'rate'], rate: 0.3 },
  repeat: { about: 'messages and requests come twice', takes: [...onBus, 'rate'], rate: 0.3 },
  reorder: { about: 'messages overtake each other, each late by up to delay', takes: [...onBus, 'rate', 'delay'] },
  'api-error': { about: 'API requests fail with 500', takes: onApi },
  'api-conflict': { about: 'updates and patches fail with 409', takes: onApi },
  'api-throttle': { about: 'API requests get 429 and are to wait a second', takes: onApi },
  'api-late': { about: 'API requests are carried out, and answered late', takes: [...onApi, 'delay'] },
  'api-lost': { about: 'writes of a client succeed, and their responses are lost', takes: onApi },
  'stale-list': { about: 'lists of a client show the state from when the fault began', takes: onApi },
  'watch-break': { about: 'a watch fails at its next change', takes: onApi },
  'watch-expire': { about: 'a watch has expired at its next change: its informer lists again', takes: onApi },
  'watch-lag': { about: 'watches tell each change late', takes: ['resource', 'duration', 'delay'] },
  'dns-error': { about: 'DNS queries of pods fail', takes: ['rate', 'duration'] },
  'disk-slow': { about: 'writes and syncs take longer', takes: ['rate', 'delay', 'duration'] },
  'disk-full': { about: 'writes find no space', takes: ['rate', 'duration'] },
  'disk-no-sync': { about: 'syncs and durable writes fail with EIO', takes: ['rate', 'duration'] },
  clock: { about: 'the wall clock is ahead by offset, or behind', takes: ['offset', 'duration'] },
  memory: { about: 'the process holds so many megabytes more', takes: ['megabytes', 'duration'] },
  cpu: { about: 'the process stands still for this share of each 100 ms', takes: ['rate', 'duration'], rate: 0.8 },
  pause: { about: 'the process stands still', takes: ['duration'] },
  kill: { about: 'kill -9 of a process or container; a pod is deleted without grace', takes: [] },
  'crash-loop': { about: 'a process or container is killed again at each start', takes: ['duration'] },
  evict: { about: 'a pod is evicted, if its disruption budget allows', takes: [] },
} as const satisfies Record<string, FaultKind>;

const fraction = (description: string) => field.number({ minimum: 0, maximum: 1 }).optional().describe(description);
const amount = (maximum: number, description: string) =>
  field.integer({ minimum: 1, maximum }).optional().describe(description);

/** The one description of a fault: on the command line, in an Experiment and in tests. */
export const faultField = field.object({
  kind: field.enum(Object.keys(faultKinds) as (keyof typeof faultKinds)[]).describe('What goes wrong.'),
  service: textField('Aims at the instances of a service: scheduler.'),
  instance: textField('Aims at one instance, as orrery status names it: storage-2.'),
  leader: field.boolean().optional().describe("Aims at the instance that holds its service's Lease."),
  node: textField('Aims at the services of a node, or at its pods.'),
  nodeLabels: textField('Aims at the services of nodes with these labels, or at their pods: zone=a.'),
  pod: textField('Aims at a pod.'),
  podLabels: textField('Aims at pods with these labels: app=web.'),
  namespace: textField("Of the pods. Default: the experiment's own, or else default."),
  container: textField('Aims at the containers of that name in the pods; * for all.'),
  user: textField('Aims at the API requests of this user; * stands for any characters.'),
  userAgent: textField('Aims at the API requests with this User-Agent: manager/*.'),
  count: amount(10_000, 'So many of those aimed at are struck, chosen from the seed.'),
  share: fraction('This share of those aimed at is struck, rounded up.'),
  chance: fraction('Each of those aimed at is struck with this probability.'),
  peer: textField('Only traffic to and from this service or instance; for pods, to and from pods with these labels.'),
  direction: field.enum(['both', 'in', 'out']).optional().describe('Seen from the target. Default both.'),
  rate: fraction('Share of the messages, requests or writes that are struck.'),
  delay: durationField('Default 1s.'),
  resource: textField('Only requests and changes of this resource: pods.'),
  offset: durationField('How far the clock is ahead; negative for behind. Default 5m.'),
  megabytes: amount(faultLimits.megabytesMax, 'Default 256.'),
  after: durationField('When the fault begins. Default: at once.'),
  duration: durationField('How long it lasts. Default 30s, at most 1h.'),
  every: durationField('From the beginning of one round to that of the next. Default: one follows the other.'),
  times: amount(100, 'Rounds; each chooses its targets anew. Default 1.'),
});

export type Fault = (typeof faultField)['types']['written'];

export function isForPods({ pod, podLabels }: Fault): boolean {
  return pod !== undefined || podLabels !== undefined;
}

/** API servers inject it into the requests of some clients. */
export function isForClients({ user, userAgent }: Fault): boolean {
  return user !== undefined || userAgent !== undefined;
}

const containerKinds = ['kill', 'crash-loop', 'cpu', 'memory'];
const clientOnlyKinds = ['api-lost', 'stale-list'];
const clientKinds = Object.keys(faultKinds).filter((kind) => /^(api|watch|stale)-/.test(kind));

/** Of one round; 0 for a fault that only strikes. */
export function durationOf({ kind, duration }: Fault): Milliseconds {
  return (faultKinds[kind] as FaultKind).takes.includes('duration') ? millisecondsOf(duration, 30_000) : 0;
}

/** Throws `ChaosError` with `path` in its message. */
export function checkFault(value: unknown, path = 'fault'): Fault {
  checkValue(faultField, value, path);
  const fault = value as Fault;
  try {
    checkParameters(fault);
    checkAim(fault);
  } catch (cause) {
    throw new ChaosError(`${path}: ${messageOf(cause)}`, { cause });
  }
  return fault;
}

function checkParameters(fault: Fault): void {
  const { kind, after, delay, duration, every, times } = fault;
  const { takes }: FaultKind = faultKinds[kind];
  const surplus = parameters.find((name) => fault[name] !== undefined && !takes.includes(name));
  if (surplus) throw new ChaosError(`${kind} takes no ${surplus}${takes.length ? `, but ${takes.join(', ')}` : ''}`);
  checkDurations({ after }, 0);
  checkDurations({ delay, duration, every }, 1);
  if (every === undefined) return;
  if (times === undefined) throw new ChaosError('every needs times, so that the fault ends');
  if (millisecondsOf(every) < durationOf(fault)) throw new ChaosError('every must not be shorter than duration');
}

function checkAim(fault: Fault): void {
  const given = (...names: (keyof Fault)[]) => names.filter((name) => fault[name] !== undefined);
  for (const selector of [fault.nodeLabels, fault.podLabels]) parseLabelSelector(selector ?? '');
  const empty = (Object.keys(fault) as (keyof Fault)[]).find((name) => fault[name] === '');
  if (empty) throw new ChaosError(`${empty} is empty`);
  if (given('count', 'share', 'chance').length > 1) throw new ChaosError('give only one of count, share and chance');
  if (fault.leader && fault.service === undefined) throw new ChaosError('leader needs service');
  if (isForClients(fault)) {
    const [other] = given('service', 'instance', 'node', 'nodeLabels', 'pod', 'podLabels', 'namespace', 'container');
    const [surplus = other] = given('count', 'share', 'chance');
    if (surplus) throw new ChaosError(`a fault for a user or userAgent takes no ${surplus}`);
    if (clientKinds.includes(fault.kind)) return;
    throw new ChaosError(`API clients take ${clientKinds.join(', ')}, not ${fault.kind}`);
  }
  if (clientOnlyKinds.includes(fault.kind)) throw new ChaosError(`${fault.kind} needs user or userAgent`);
  const [forServices] = given('service', 'instance');
  if (isForPods(fault)) {
    if (forServices) throw new ChaosError(`a fault aims at pods or at services, not at pods and ${forServices}`);
    checkPodFault(fault);
    return;
  }
  const [forPods] = ['evict', 'dns-error'].includes(fault.kind) ? [fault.kind] : given('namespace', 'container');
  if (forPods) throw new ChaosError(`${forPods} needs pod or podLabels`);
  if (given('service', 'instance', 'node', 'nodeLabels').length > 0) return;
  throw new ChaosError('aim it with service, instance, node, nodeLabels, pod, podLabels, user or userAgent');
}

function checkPodFault({ kind, container, peer, direction = 'out', rate }: Fault): void {
  const kinds = [...containerKinds, 'evict', 'cut', 'lose', 'delay', 'dns-error'];
  if (!kinds.includes(kind)) throw new ChaosError(`pods take ${kinds.join(', ')}, not ${kind}`);
  if (container !== undefined && !containerKinds.includes(kind)) throw new ChaosError(`${kind} takes no container`);
  if (kind === 'delay' && (peer !== undefined || direction !== 'out' || rate !== undefined))
    throw new ChaosError('delay of pods affects all outgoing packets: it takes no peer, direction or rate');
  parseLabelSelector(peer ?? '');
}
