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

type Round = NonNullable<Examination['responseTimes']>[number];

/** An older symptom explains no other. */
const currentMaxMs = 5_000;
export const clockSkewMinMs = 10_000;
export const silenceText = 'is unhealthy: does not answer';
const crashLoopCount = 3;
/** A process that has run for so long is out of its crash loop. */
const stableAfterMs = 10_000;
const slowMinMs = 500;

const symptomSigns = new Map<string, (detail: string) => Sign>([
  ['requests-fail', (detail) => failing(`has its API requests fail: ${detail}`)],
  ['requests-unanswered', () => ({ ...failing('gets no response to its API requests'), origin: 'other' })],
  ['requests-conflict', () => failing('gets 409 Conflict for all its updates')],
  ['requests-slow', (detail) => slow(`waits ${detail} for its API requests`)],
  ['responses-fail', (detail) => failing(`fails requests: ${detail}`)],
  ['responses-conflict', () => failing('rejects all updates with 409 Conflict')],
  ['responses-slow', (detail) => slow(`takes ${detail} for a request`)],
  ['disk-fails', (detail) => own('DiskFailing', `cannot write to its disk: ${detail}`)],
  ['disk-slow', (detail) => slow(`takes ${detail} for a write to its disk`, 'DiskFailing')],
  ['watches-fail', (detail) => failing(`keeps losing its watches: ${detail}`, 'WatchesFailing')],
  ['watches-late', (detail) => slow(`gets changes ${detail} late`, 'WatchesFailing')],
]);

/** The most telling first. `trustsLag` is false where hosts' clocks differ, since lag is measured across them. */
export function signsOf(one: ExaminedInstance, trustsLag: boolean): Sign[] {
  const down = downSign(one);
  if (down) return [down];
  const { crashAges = [], symptoms = [], clockOffsetMs = 0, hasRoutes, troubleAgeMs } = one.examination ?? {};
  const reach = reachSign(one);
  const signs = reach ? [reach] : [];
  if (hasRoutes === false) signs.push(own('Partitioned', 'is connected to no other NATS server'));
  if (Math.abs(clockOffsetMs) >= clockSkewMinMs)
    signs.push(own('ClockSkew', `has a clock that is ${skewText(clockOffsetMs)} its host's`));
  for (const { kind, detail, ageMs } of symptoms) {
    const sign = symptomSigns.get(kind)?.(detail);
    if (sign && (trustsLag || kind !== 'watches-late')) signs.push({ ...sign, ageMs });
  }
  if (!one.healthy && reach?.reason !== 'Unresponsive') signs.push(checkSign(one));
  const lastCrash = crashAges.at(-1);
  if (lastCrash !== undefined) signs.push(own('Restarted', `${crashText(one, lastCrash)}; ${logHint(one)}`, lastCrash));
  if (troubleAgeMs !== undefined) signs.push(own('Recovered', '', troubleAgeMs));
  return signs;
}

/** Whether an instance has a trouble whose end others need time to recover from. */
export function hasOwnTrouble(one: ExaminedInstance): boolean {
  return signsOf(one, false).some((sign) => {
    if (!isCurrent(sign) || isOver(sign) || sign.reason === 'ClockSkew') return false;
    return sign.origin === 'own' || sign.origin === 'reach' || (sign.origin === 'work' && one.service === 'storage');
  });
}

export function isCurrent({ ageMs = 0 }: Sign): boolean {
  return ageMs <= currentMaxMs;
}

/** The trouble has ended, but may still explain other signs. */
export function isOver({ reason }: Sign): boolean {
  return reason === 'Restarted' || reason === 'Recovered';
}

export function skewText(offsetMs: number): string {
  return `${secondsText(Math.abs(offsetMs))} ${offsetMs > 0 ? 'ahead of' : 'behind'}`;
}

/** Of a process that is stopped, restarts or keeps crashing. It makes all other signs meaningless. */
function downSign(one: ExaminedInstance): Sign | undefined {
  if (one.state === 'stopped') return own('NotRunning', stateText(one));
  const crashAges = one.examination?.crashAges ?? [];
  const lastCrash = crashAges.at(-1) ?? Number.POSITIVE_INFINITY;
  const hasJustCrashed = lastCrash < stableAfterMs;
  // A standby has started, also while its service has no leader.
  const isUp = one.healthy || one.reason === 'Leaderless';
  if (crashAges.length >= crashLoopCount && (one.state === 'restarting' || hasJustCrashed)) {
    const text = `keeps crashing: ${crashAges.length} times in the last minute${exitText(one)}; ${logHint(one)}`;
    return own('CrashLoop', text, isUp ? lastCrash : 0);
  }
  if (one.state === 'restarting') return own('NotRunning', stateText(one));
  if (isUp || !hasJustCrashed) return undefined;
  return own('NotRunning', `${crashText(one, lastCrash)}, and is starting again; ${logHint(one)}`);
}

/** A single pause or lost message is no sign: both rounds of probes must show it. */
function reachSign(one: ExaminedInstance): Sign | undefined {
  const rounds = one.examination?.responseTimes;
  if (!rounds) return one.reason === 'Unresponsive' ? silenceSign(one) : undefined;
  const times = rounds.flat().filter((time) => time !== null);
  if (times.length === 0) return silenceSign(one);
  if (rounds.length < 2) return undefined;
  const slowest = Math.max(...times);
  if (slowest >= slowMinMs && rounds.every((round) => medianOf(round) >= slowMinMs))
    return { ...slow(`responds slowly, in up to ${(slowest / 1_000).toFixed(1)} s`), origin: 'reach' };
  // A lost probe beside a prompt one, which a stall cannot bring about.
  const isLossy = rounds.every((round) => round.includes(null)) && times.some((time) => time < slowMinMs);
  const text = `loses messages: it responded to ${times.length} of ${rounds.flat().length} probes`;
  return isLossy ? { reason: 'LosesMessages', origin: 'reach', text } : undefined;
}

/** A lost probe counts as the slowest. */
function medianOf(round: Round): number {
  const sorted = round.map((time) => time ?? Number.POSITIVE_INFINITY).sort((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)] ?? 0;
}

function silenceSign({ service }: ExaminedInstance): Sign {
  const text = `${silenceText}. Its process runs, so it is frozen`;
  if (service === 'nats') return own('Unresponsive', text);
  return { reason: 'Unresponsive', origin: 'reach', text: `${text}, or cut off from NATS` };
}

function checkSign(one: ExaminedInstance): Sign {
  if (one.reason === 'DiskFull') return own('DiskFailing', stateText(one));
  return { reason: 'Unhealthy', origin: one.reason === 'Leaderless' ? 'other' : 'check', text: stateText(one) };
}

function stateText({ state, message }: ExaminedInstance): string {
  const detail = message.replace(/\s+/g, ' ').trim();
  return `is ${state === 'running' ? 'unhealthy' : state}${detail && `: ${detail}`}`;
}

function crashText(one: ExaminedInstance, ageMs: number): string {
  return `${one.lastExitCode === 0 ? 'exited' : 'crashed'} ${secondsText(ageMs)} ago${exitText(one)}`;
}

function exitText({ lastExitCode }: ExaminedInstance): string {
  return lastExitCode ? `, with exit code ${lastExitCode}` : '';
}

function logHint({ instance, examination }: ExaminedInstance): string {
  return `orrery logs ${[instance, examination?.logFlags].filter(Boolean).join(' ')} shows its log`;
}

function secondsText(ms: number): string {
  return `${Math.round(ms / 1_000)} s`;
}

function own(reason: Sign['reason'], text: string, ageMs?: number): Sign {
  return { reason, origin: 'own', text, ageMs };
}

function failing(text: string, reason: ServiceReason = 'RequestsFailing'): Sign {
  return { reason, origin: 'work', text };
}

function slow(text: string, reason: ServiceReason = 'Slow'): Sign {
  return { reason, origin: 'work', isSlowness: true, text };
}
