import type { Milliseconds } from '@orrery/runtime';
import type { ProbeRecord } from '../../description/result.ts';
import type { Attempt } from '../../probes/probe-loop.ts';
import type { Question } from '../../probes/question.ts';

/** A question of the matrix, in which each answer but `ok` is a failure. */
export interface SampledQuestion extends Question, Pick<ProbeSamples, 'latencyMax'> {
  /** With it, attempts overlap. Without it, each takes as long as it needs. */
  readonly timeout?: Milliseconds;
}

/** The attempts of one probe, in the order in which they began. They may overlap. */
export interface ProbeSamples {
  readonly claim: string;
  /** An attempt that takes longer is late, which a user would notice. */
  readonly latencyMax: Milliseconds;
  readonly samples: readonly Attempt[];
}

/** Failures that are closer are one stop: where one of several instances is sick, some attempts succeed by chance. */
export const calmTime: Milliseconds = 2_000;
const messageLengthMax = 200;

/** The longer of the longest wait for a late success, and the longest series of failures up to the next success. 0 without either. */
export function longestStop(probe: ProbeSamples, now: Milliseconds): Milliseconds {
  const { samples } = probe;
  let longest = 0;
  let series: { readonly from: Milliseconds; readonly to: Milliseconds } | undefined;
  for (const [index, sample] of samples.entries()) {
    if (!isBad(probe, sample, now)) continue;
    longest = Math.max(longest, waitOf(sample, now));
    if (!hasFailed(sample)) continue;
    const success = samples.slice(index).find(({ answer }) => answer?.state === 'ok');
    const from = series && sample.askedAt - series.to < calmTime ? series.from : sample.askedAt;
    series = { from, to: success?.answer?.at ?? now };
    longest = Math.max(longest, series.to - series.from);
  }
  return longest;
}

/** Why the probe fails now: an attempt is overdue, or one has failed within `calmTime`. */
export function currentFailure(probe: ProbeSamples, now: Milliseconds): string | undefined {
  const sample = probe.samples.findLast(
    (one) => isBad(probe, one, now) && (!one.answer || (hasFailed(one) && now - one.answer.at < calmTime)),
  );
  return sample && `"${probe.claim}" fails: ${messageOf(sample, now)}`;
}

/** An attempt that began at `since` or later has succeeded in time. */
export function hasSucceededSince(probe: ProbeSamples, since: Milliseconds, now: Milliseconds): boolean {
  return probe.samples.some((one) => one.askedAt >= since && one.answer && !isBad(probe, one, now));
}

/** An attempt that began by `time` may still turn out late or in time. */
export function isUndecided(probe: ProbeSamples, time: Milliseconds, now: Milliseconds): boolean {
  return probe.samples.some((one) => one.askedAt <= time && !one.answer && !isBad(probe, one, now));
}

/** For the time line, in which a late attempt fails for as long as it waits. */
export function probeRecord(probe: ProbeSamples, from: Milliseconds, now: Milliseconds): ProbeRecord {
  const answers: ProbeRecord['answers'][number][] = [{ state: 'ok', message: '', at: from }];
  let badUntil = from;
  for (const sample of probe.samples) {
    const { askedAt, answer } = sample;
    const last = answers.at(-1)?.state;
    if (isBad(probe, sample, now)) {
      const state = answer?.state === 'violated' ? 'violated' : 'failing';
      if (last === 'ok' || state === 'violated')
        answers.push({ state, message: messageOf(sample, now), at: Math.max(askedAt, answers.at(-1)?.at ?? from) });
      badUntil = Math.max(badUntil, hasFailed(sample) ? askedAt : (answer?.at ?? now));
    } else if (answer && last !== 'ok' && answer.at >= badUntil) {
      answers.push({ state: 'ok', message: '', at: Math.max(askedAt, badUntil) });
    }
  }
  return { claim: probe.claim, answers, longestFailure: longestStop(probe, now) };
}

function isBad({ latencyMax }: ProbeSamples, sample: Attempt, now: Milliseconds): boolean {
  return hasFailed(sample) || waitOf(sample, now) > latencyMax;
}

export function hasFailed({ answer }: Attempt): boolean {
  return answer !== undefined && answer.state !== 'ok';
}

function waitOf({ askedAt, answer }: Attempt, now: Milliseconds): Milliseconds {
  return (answer?.at ?? now) - askedAt;
}

function messageOf(sample: Attempt, now: Milliseconds): string {
  const { answer } = sample;
  const seconds = (waitOf(sample, now) / 1_000).toFixed(1);
  if (!answer) return `no result after ${seconds} s`;
  const message = answer.message.slice(0, messageLengthMax);
  return hasFailed(sample) ? message : `it took ${seconds} s${message && `, ${message}`}`;
}
