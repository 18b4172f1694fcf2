import type { Examination, ExaminedInstance } from './examined-cluster.ts';
import type { ServiceReason } from './service-problem.ts';

/** Something wrong with one instance. */
export interface Sign {
  /** `Recovered` is not shown: it only explains other signs. */
  readonly reason: ServiceReason | 'Recovered';
  /** Continues "Orrery's scheduler (scheduler-1)". */
  readonly text: string;
  /** `own`: nothing else brings it about. `reach`: only its NATS server can. `work`: any sick dependency can. `check`: the same, from its health checks. `other`: only another instance can. */
  readonly origin: 'own' | 'reach' | 'work' | 'check' | 'other';
  /** Overload brings it about too. */
  readonly isSlowness?: boolean;
  readonly ageMs?: number;
}

/** An older symptom explains no other. */
export const currentMaxMs = 5_000;
export const clockSkewMinMs = 10_000;
const crashLoopCount = 3;
/** A process that has run for so long is out of its crash loop. */
const stableAfterMs = 10_000;
const slowMinMs = 500;

const symptomSigns: Readonly<Record<string, (detail: string) => Sign>> = {
  'requests-fail': (detail) => failing(`has its API requests fail: ${detail}`),
  'requests-unanswered': () => ({ ...failing('gets no response to its API requests'), origin: 'other' }),
  'requests-conflict': () => failing('gets 409 Conflict for all its updates'),
  'requests-slow': (detail) => slow(`waits ${detail} for its API requests`),
  'responses-fail': (detail) => failing(`fails requests: ${detail}`),
  'responses-conflict': () => failing('rejects all updates with 409 Conflict'),
  'responses-slow': (detail) => slow(`takes ${detail} for a request`),
  'disk-fails': (detail) => ({ reason: 'DiskFailing', origin: 'own', text: `cannot write to its disk: ${detail}` }),
  'disk-slow': (detail) => ({ ...slow(`takes ${detail} for a write to its disk`), reason: 'DiskFailing' }),
  'watches-fail': (detail) => ({ ...failing(`keeps losing its watches: ${detail}`), reason: 'WatchesFailing' }),
  'watches-late': (detail) => ({ ...slow(`gets changes ${detail} late`), reason: 'WatchesFailing' }),
};

/** The most telling first. `trustsLag` is false where hosts' clocks differ, since lag is measured across them. */
export function signsOf(one: ExaminedInstance, trustsLag: boolean): Sign[] {
  const { crashAges = [], symptoms = [], clockOffsetMs = 0, hasRoutes, troubleAgeMs } = one.examination ?? {};
  const [lastCrash = Number.POSITIVE_INFINITY] = crashAges.slice(-1);
  const exit = one.lastExitCode ? `, with exit code ${one.lastExitCode}` : '';
  const logs = `orrery logs ${one.instance} shows its log`;
  if (one.state === 'stopped') return [{ reason: 'NotRunning', origin: 'own', text: stateText(one) }];
  if (crashAges.length >= crashLoopCount && (one.state === 'restarting' || lastCrash < stableAfterMs)) {
    const text = `keeps crashing: ${crashAges.length} times in the last minute${exit}; ${logs}`;
    return [{ reason: 'CrashLoop', origin: 'own', text, ageMs: one.healthy ? lastCrash : 0 }];
  }
  if (one.state === 'restarting') return [{ reason: 'NotRunning', origin: 'own', text: stateText(one) }];
  const crashed = `${one.lastExitCode === 0 ? 'exited' : 'crashed'} ${secondsText(lastCrash)} ago${exit}`;
  if (!one.healthy && lastCrash < stableAfterMs)
    return [{ reason: 'NotRunning', origin: 'own', text: `${crashed}, and is starting again; ${logs}` }];
  const reach = reachSign(one);
  const signs: (Sign | false | undefined)[] = [
    reach,
    hasRoutes === false && { reason: 'Partitioned', origin: 'own', text: 'is connected to no other NATS server' },
    Math.abs(clockOffsetMs) >= clockSkewMinMs && {
      reason: 'ClockSkew',
      origin: 'own',
      text: `has a clock that is ${skewText(clockOffsetMs)} its host's`,
    },
    ...symptoms
      .filter(({ kind }) => Object.hasOwn(symptomSigns, kind) && (trustsLag || kind !== 'watches-late'))
      .map(({ kind, detail, ageMs }) => ({ ...(symptomSigns[kind]?.(detail) as Sign), ageMs })),
    !one.healthy && reach?.reason !== 'Unresponsive' && checkSign(one),
    crashAges.length > 0 && { reason: 'Restarted', origin: 'own', text: `${crashed}; ${logs}`, ageMs: lastCrash },
    troubleAgeMs !== undefined && { reason: 'Recovered', origin: 'own', text: '', ageMs: troubleAgeMs },
  ];
  return signs.filter((sign) => sign !== false && sign !== undefined);
}

/** Whether an instance has a trouble whose end others need time to recover from. */
export function hasOwnTrouble(one: ExaminedInstance): boolean {
  return signsOf(one, false).some(({ origin, reason, ageMs = 0 }) => {
    if (ageMs > currentMaxMs || ['Restarted', 'Recovered', 'ClockSkew'].includes(reason)) return false;
    return origin === 'own' || origin === 'reach' || (origin === 'work' && one.service === 'storage');
  });
}

export function skewText(offsetMs: number): string {
  return `${secondsText(Math.abs(offsetMs))} ${offsetMs > 0 ? 'ahead of' : 'behind'}`;
}

/** A single pause or lost message is no sign: both rounds of probes must show it. */
function reachSign(one: ExaminedInstance): Sign | undefined {
  const rounds: Examination['responseTimes'] = one.examination?.responseTimes;
  const times = rounds?.flat().filter((time) => time !== null) ?? [];
  if (rounds ? times.length === 0 : one.message === 'does not answer') {
    const cause = one.service === 'nats' ? 'frozen' : 'frozen, or cut off from NATS';
    const text = `is unhealthy: does not answer. Its process runs, so it is ${cause}`;
    return { reason: 'Unresponsive', origin: one.service === 'nats' ? 'own' : 'reach', text };
  }
  if (!rounds || rounds.length < 2) return undefined;
  const typical = (round: readonly (number | null)[]) =>
    round.map((time) => time ?? Number.POSITIVE_INFINITY).sort((a, b) => a - b)[round.length >> 1] ?? 0;
  const slowest = Math.max(...times);
  if (slowest >= slowMinMs && rounds.every((round) => typical(round) >= slowMinMs))
    return { ...slow(`responds slowly, in up to ${(slowest / 1_000).toFixed(1)} s`), origin: 'reach' };
  // A lost probe beside a prompt one, which a stall cannot bring about.
  const isLossy = (round: readonly (number | null)[]) =>
    round.includes(null) && round.some((time) => time !== null && time < slowMinMs);
  if (!rounds.some(isLossy) || !rounds.every((round) => round.includes(null))) return undefined;
  const text = `loses messages: it responded to ${times.length} of ${rounds.flat().length} probes`;
  return { reason: 'LosesMessages', origin: 'reach', text };
}

function checkSign(one: ExaminedInstance): Sign {
  const text = stateText(one);
  if (one.service === 'disk' || one.message.startsWith('the disk is full'))
    return { reason: 'DiskFailing', origin: 'own', text };
  return { reason: 'Unhealthy', origin: one.message === 'no instance leads' ? 'other' : 'check', text };
}

function stateText({ state, message }: ExaminedInstance): string {
  const reason = message.replace(/\s+/g, ' ').trim();
  return `is ${state === 'running' ? 'unhealthy' : state}${reason && `: ${reason}`}`;
}

function secondsText(ms: number): string {
  return `${Math.round(ms / 1_000)} s`;
}

function failing(text: string): Sign {
  return { reason: 'RequestsFailing', origin: 'work', text };
}

function slow(text: string): Sign {
  return { reason: 'Slow', origin: 'work', isSlowness: true, text };
}
