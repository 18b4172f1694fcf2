import { parseLabelSelector } from '@orrery/api/objects';
import { field } from '@orrery/operator';
import { damageKinds, type Milliseconds } from '@orrery/runtime';
import { faultLimits } from '@orrery/service';
import { type FaultId, faultIds, faultName, faultSpellings } from '../catalogue/fault-names.ts';
import { ChaosError, messageOf } from './chaos-error.ts';
import { checkDurations, checkValue, durationField, millisecondsOf, textField } from './check-value.ts';

const parameters = [
  'peer',
  'direction',
  'rate',
  'delay',
  'resource',
  'subresource',
  'verb',
  'offset',
  'megabytes',
  'damage',
  'duration',
] as const;
type Parameter = (typeof parameters)[number];

export interface FaultKind {
  readonly takes: readonly Parameter[];
  /** Default of `rate`. Left out: 1. */
  readonly rate?: number;
  /** The verbs that it can strike. Left out: all. */
  readonly verbs?: readonly string[];
}

const onBus = ['peer', 'direction', 'duration'] as const;
const onReads = ['rate', 'resource', 'duration'] as const;
const onApi = [...onReads, 'subresource', 'verb'] as const;
const writeVerbs = ['create', 'update', 'patch', 'delete', 'deletecollection'];
const allVerbs = ['get', 'list', 'watch', ...writeVerbs];

/** The fields of each fault, by its id in the catalogue. */
export const faultKinds = {
  cut: { takes: onBus },
  delay: { takes: [...onBus, 'rate', 'delay'] },
  lose: { takes: [...onBus, 'rate'], rate: 0.3 },
  repeat: { takes: [...onBus, 'rate'], rate: 0.3 },
  reorder: { takes: [...onBus, 'rate', 'delay'] },
  'api-error': { takes: onApi },
  'api-conflict': { takes: onApi, verbs: ['update', 'patch'] },
  'api-throttle': { takes: onApi },
  'api-late': { takes: [...onApi, 'delay'] },
  'api-lost': { takes: onApi, verbs: writeVerbs },
  'stale-list': { takes: onReads },
  'watch-break': { takes: onReads },
  'watch-expire': { takes: onReads },
  'watch-lag': { takes: ['resource', 'duration', 'delay'] },
  'dns-error': { takes: ['rate', 'duration'] },
  'disk-slow': { takes: ['rate', 'delay', 'duration'] },
  'disk-full': { takes: ['rate', 'duration'] },
  'disk-no-sync': { takes: ['rate', 'duration'] },
  'disk-corrupt': { takes: ['damage'] },
  clock: { takes: ['offset', 'duration'] },
  memory: { takes: ['megabytes', 'duration'] },
  cpu: { takes: ['rate', 'duration'], rate: 0.8 },
  pause: { takes: ['duration'] },
  kill: { takes: [] },
  'crash-loop': { takes: ['duration'] },
  evict: { takes: [] },
} as const satisfies Record<FaultId<'chaos'>, FaultKind>;

const fraction = (description: string) => field.number({ minimum: 0, maximum: 1 }).optional().describe(description);
const amount = (maximum: number, description: string) =>
  field.integer({ minimum: 1, maximum }).optional().describe(description);

/** The one description of a fault: on the command line, in an Experiment and in tests. */
export const faultField = field.object({
  kind: field.enum(faultSpellings('chaos')).describe('What goes wrong.'),
  service: textField('Aims at the instances of a service: scheduler.'),
  instance: textField('Aims at one instance, as orrery status names it: storage-2.'),
  leader: field.boolean().optional().describe("Aims at the instance that holds its service's Lease."),
  node: textField('Aims at the services of a node, or at its pods.'),
  nodeLabels: textField('Aims at the services of nodes with these labels, or at their pods: zone=a.'),
  pod: textField('Aims at a pod.'),
  podLabels: textField('Aims at pods with these labels: app=web.'),
  namespace: textField(
    "Of the pods, by default the experiment's own or else default; or of the API requests, by default all.",
  ),
  container: textField('Aims at the containers of that name in the pods; * for all.'),
  user: textField('Aims at the API requests of this user; * stands for any characters.'),
  userAgent: textField('Aims at the API requests with this User-Agent: manager/*.'),
  count: amount(
    10_000,
    'So many targets are struck, chosen from the seed. For an API fault with user, userAgent, verb, subresource or namespace: so many requests.',
  ),
  share: fraction('This share of those aimed at is struck, rounded up.'),
  chance: fraction('Each of those aimed at is struck with this probability.'),
  peer: textField('Only traffic to and from this service or instance; for pods, to and from pods with these labels.'),
  direction: field.enum(['both', 'in', 'out']).optional().describe('Seen from the target. Default both.'),
  rate: fraction('Share of the messages, requests or writes that are struck.'),
  delay: durationField('Default 1s.'),
  resource: textField(
    'Only requests and changes of this resource, spelled as for kubectl: po, Deployment, cronjobs.batch/status.',
  ),
  subresource: textField('Only requests for this subresource: status.'),
  verb: textField('Only requests with one of these RBAC verbs: update,patch.'),
  offset: durationField('How far the clock is ahead; negative for behind. Default 5m.'),
  megabytes: amount(faultLimits.megabytesMax, 'Default 256.'),
  damage: field.enum(damageKinds).optional().describe('What happens to the file. Default: chosen from the seed.'),
  after: durationField('When the fault begins. Default: at once.'),
  duration: durationField('How long it lasts. Default 30s, at most 1h.'),
  every: durationField('From the beginning of one round to that of the next. Default: one follows the other.'),
  times: amount(100, 'Rounds; each chooses its targets anew. Default 1.'),
});

/** A fault to inject: its kind, targets and timing. */
export type Fault = (typeof faultField)['types']['written'];

/** The same for all names of a checked fault's kind. */
export function kindOf({ kind }: Fault): FaultId<'chaos'> {
  return faultIds('chaos', kind)[0] as FaultId<'chaos'>;
}

export function subresourceOf({ resource, subresource }: Fault): string | undefined {
  return subresource ?? resource?.split('/')[1];
}

export function verbsOf({ verb }: Fault): string[] {
  return verb?.split(',').map((one) => one.trim()) ?? [];
}

/** It strikes API requests or watch events. */
export function isForRequests(fault: Fault): boolean {
  return clientKinds.includes(kindOf(fault));
}

/** Whether `count` limits the fault's strikes. Otherwise it chooses among instances or pods. */
export function countsStrikes(fault: Fault): boolean {
  const narrowing = fault.verb ?? fault.namespace ?? subresourceOf(fault);
  return isForRequests(fault) && (isForClients(fault) || narrowing !== undefined);
}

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
export function durationOf(fault: Fault): Milliseconds {
  return (faultKinds[kindOf(fault)] as FaultKind).takes.includes('duration')
    ? millisecondsOf(fault.duration, 30_000)
    : 0;
}

/** Throws `ChaosError` with `path` in its message. */
export function checkFault(value: unknown, path = 'fault'): Fault {
  checkValue(faultField, value, path);
  const fault = value as Fault;
  try {
    checkParameters(fault);
    checkAim(fault);
    checkRequests(fault);
  } catch (cause) {
    throw new ChaosError(`${path}: ${messageOf(cause)}`, { cause });
  }
  return fault;
}

function checkParameters(fault: Fault): void {
  const { kind, after, delay, duration, every, times } = fault;
  const { takes }: FaultKind = faultKinds[kindOf(fault)];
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
    const [other] = given('service', 'instance', 'node', 'nodeLabels', 'pod', 'podLabels', 'container');
    const [surplus = other] = given('share', 'chance');
    if (surplus) throw new ChaosError(`a fault for a user or userAgent takes no ${surplus}`);
    if (isForRequests(fault)) return;
    throw new ChaosError(`API clients take ${namesOf(clientKinds)}, not ${fault.kind}`);
  }
  if (clientOnlyKinds.includes(kindOf(fault))) throw new ChaosError(`${fault.kind} needs user or userAgent`);
  const [forServices] = given('service', 'instance');
  if (isForPods(fault)) {
    if (forServices) throw new ChaosError(`a fault aims at pods or at services, not at pods and ${forServices}`);
    checkPodFault(fault);
    return;
  }
  const podFields = isForRequests(fault) ? given('container') : given('namespace', 'container');
  const [forPods] = ['evict', 'dns-error'].includes(kindOf(fault)) ? [fault.kind] : podFields;
  if (forPods) throw new ChaosError(`${forPods} needs pod or podLabels`);
  if (given('service', 'instance', 'node', 'nodeLabels').length > 0) return;
  throw new ChaosError('aim it with service, instance, node, nodeLabels, pod, podLabels, user or userAgent');
}

function checkPodFault(fault: Fault): void {
  const { container, peer, direction = 'out', rate } = fault;
  const kind = kindOf(fault);
  const kinds = [...containerKinds, 'evict', 'cut', 'lose', 'delay', 'dns-error'];
  if (!kinds.includes(kind)) throw new ChaosError(`pods take ${namesOf(kinds)}, not ${fault.kind}`);
  if (container !== undefined && !containerKinds.includes(kind))
    throw new ChaosError(`${fault.kind} takes no container`);
  if (kind === 'delay' && (peer !== undefined || direction !== 'out' || rate !== undefined))
    throw new ChaosError('delay of pods affects all outgoing packets: it takes no peer, direction or rate');
  parseLabelSelector(peer ?? '');
}

function checkRequests(fault: Fault): void {
  const { kind, resource, subresource } = fault;
  const { takes, verbs = allVerbs }: FaultKind = faultKinds[kindOf(fault)];
  if (subresourceOf(fault) && !takes.includes('subresource')) throw new ChaosError(`${kind} takes no subresource`);
  const other = verbsOf(fault).find((verb) => !verbs.includes(verb));
  if (other !== undefined) throw new ChaosError(`${kind} strikes the verbs ${verbs.join(', ')}, not "${other}"`);
  if (resource === undefined) return;
  if (!/^[^/.][^/]*(\/[^/]+)?$/.test(resource))
    throw new ChaosError(
      `resource must be NAME[.GROUP][/SUBRESOURCE], such as cronjobs.batch/status, not "${resource}"`,
    );
  if (subresource !== undefined && resource.includes('/')) throw new ChaosError('the subresource is given twice');
}

function namesOf(ids: readonly string[]): string {
  return ids.map((id) => faultName('chaos', id)).join(', ');
}
