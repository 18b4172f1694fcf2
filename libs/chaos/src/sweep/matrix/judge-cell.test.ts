import { describe, expect, it } from '@jest/globals';
import type { ServiceProblem } from '@orrery/diagnosis';
import type { Attempt } from '../../probes/probe-loop.ts';
import type { CellTarget } from './cell-target.ts';
import { type CellObservation, judgeCell, needsMoreTime } from './judge-cell.ts';
import { matrixPage } from './matrix-page.ts';
import { isFailure, type ProbeName, verdictOfMatrix } from './matrix-result.ts';
import { cellFindings, cellLine, matrixLines } from './matrix-text.ts';

const target: CellTarget = { service: 'dns', instance: 'dns-2', hosts: ['host-2'], hasPeers: true };

/** An attempt each 500 ms: `.` succeeds in 100 ms, `x` fails in 100 ms, a digit succeeds after so many seconds, and `?` is pending. */
function attempts(pattern: string, name: ProbeName = 'dns'): Pick<CellObservation, 'probes' | 'now'> {
  const samples = [...pattern].map((letter, index): Attempt => {
    const askedAt = index * 500;
    const at = askedAt + (Number(letter) * 1_000 || 100);
    return letter === '?'
      ? { askedAt }
      : { askedAt, answer: { state: letter === 'x' ? 'failing' : 'ok', message: '', at } };
  });
  return { probes: new Map([[name, { claim: 'it works', latencyMax: 1_500, samples }]]), now: pattern.length * 500 };
}

function said(at: number, ...problems: Partial<ServiceProblem>[]) {
  const usual = {
    reason: 'Unresponsive',
    instances: ['dns-2'],
    isCause: true,
    ageMs: 0,
    sentence: 'It hangs.',
  } as const;
  return { examinations: [{ from: at - 200, to: at, problems: problems.map((one) => ({ ...usual, ...one })) }] };
}

function observed(...changes: Partial<CellObservation>[]): CellObservation {
  const round = { fault: 'delay', targets: ['dns-2'], from: 0, to: 4_000, strikes: 3 };
  const quiet = { target, fault: 'delay', from: 0, ...said(1_700), losses: [], isLossKnown: true, happenings: [] };
  return Object.assign({ ...quiet, round, ...attempts('.........') }, ...changes);
}

const judged = (...changes: Partial<CellObservation>[]) => judgeCell(observed(...changes));
const noticed = attempts('.xx.........');

describe('the longest stop', () => {
  it.each([
    ['is 0 where all attempts succeed in time', '..1.....', 0],
    ['lasts from the first failure to the next success', '.xxx....', 1_600],
    ['includes successes by chance', '.x.x..x.....', 3_100],
    ['ends after two calm seconds', '.x......xx..', 1_100],
    ['is the longest wait where attempts succeed late', '.2232.......', 3_000],
    ['goes on while an attempt is overdue', '..?.....', 3_000],
    ['goes on while attempts fail', '..xxxx', 2_000],
  ])('%s', (_, pattern, stop) => {
    expect(judged(attempts(pattern)).stops).toEqual({ writes: null, scheduling: null, dns: stop, ingress: null });
  });

  it('misses an aim of 5 s only where another instance exists', () => {
    const stop = (seconds: number, name: ProbeName) => attempts(`${'xx'.repeat(seconds)}.`, name);
    expect(judged(stop(6, 'dns'), said(2_000, {}))).toMatchObject({
      outcome: 'missesAim',
      missedAims: [{ probe: 'dns', stop: 6_100, aim: 5_000 }],
    });
    expect(isFailure(judged(stop(6, 'dns'), said(2_000, {})))).toBe(false);
    expect(judged(stop(6, 'dns'), { target: { ...target, hasPeers: false } }).missedAims).toEqual([]);
    expect(judged(stop(4, 'scheduling')).missedAims).toEqual([]);
    expect(judged(stop(6, 'scheduling')).missedAims).toMatchObject([{ aim: 5_000 }]);
  });
});

describe('a noticed cell', () => {
  const restarted = { reason: 'Restarted', isCause: false } as const;

  it.each<[string, string, Partial<CellObservation>]>([
    ['noticed', 'a cause names its instance', said(2_000, {})],
    ['noticed', 'a cause names it among others', said(2_000, { instances: ['dns-1', 'dns-2'] })],
    ['noticed', 'a cause names its host', said(2_000, { instances: [], host: 'host-2' })],
    ['noticed', 'a kill is noted as a restart', { fault: 'kill', ...said(2_000, restarted) }],
    ['noticed', 'the cluster cannot be examined', { examinations: undefined }],
    ['unnamed', 'another fault is noted as a restart', said(2_000, restarted)],
    ['unnamed', 'it is named only as a consequence', said(2_000, { isCause: false })],
    ['unnamed', 'the symptom is older than the fault', said(2_000, { ageMs: 2_500 })],
    ['unnamed', 'it is named after more than 30 s', said(31_000, {})],
    ['blames', 'a cause names another instance on its host', said(2_000, {}, { instances: ['a-2'], host: 'host-2' })],
    ['blames', 'a cause names another host', said(2_000, {}, { instances: [], host: 'host-3' })],
    ['noticed', 'another instance has an older symptom', said(2_000, {}, { instances: ['a-2'], ageMs: 2_500 })],
    ['noticed', 'another instance has a note', said(2_000, {}, { instances: ['a-2'], reason: 'Overloaded' })],
    ['noticed', 'another instance has a consequence', said(2_000, {}, { instances: ['a-2'], isCause: false })],
    ['lost', 'a write is gone', { losses: ['write 3 is gone'], ...said(2_000, {}) }],
    ['unrecovered', 'a probe keeps failing', { unrecovered: 'DNS fails', ...said(2_000, {}) }],
    ['unstruck', 'the fault was rejected', { round: undefined, rejection: 'no' }],
  ])('is %s if %s', (outcome, _, change) => {
    expect(judged(noticed, change).outcome).toBe(outcome);
  });
});

it('a cell says what was not noticed, struck or known', () => {
  const round = { fault: 'delay', targets: [], from: 0, to: 1, strikes: 0 };
  expect(cellLine(judged())).toBe('delay dns-2: 3 struck; unnoticed and unnamed');
  expect(cellLine(judged({ round, isLossKnown: false, examinations: undefined }))).toBe(
    'delay dns-2: struck nothing; unnoticed, naming not measured; lost: unknown',
  );
});

it.each<[boolean, string, Partial<CellObservation>[]]>([
  [true, 'in its first four seconds', [attempts('.....')]],
  [false, 'if nothing is failing or pending', []],
  [true, 'until why has responded once', [{ examinations: [] }]],
  [true, 'while an attempt is pending', [attempts('........?')]],
  [true, 'while it is noticed and unnamed', [noticed]],
  [false, 'once it is named and the probes hold', [noticed, said(2_000, {})]],
  [true, 'until another instance takes over', [attempts('.xxxxxxxxx'), said(2_000, {})]],
  [
    false,
    'if none can take over',
    [attempts('.xxxxxxxxx'), said(2_000, {}), { target: { ...target, hasPeers: false } }],
  ],
])('a fault goes on (%s) %s', (goesOn, _, changes) => {
  expect(needsMoreTime(observed(...changes))).toBe(goesOn);
});

describe('a cell that an overloaded host could explain', () => {
  const late = attempts('.2.......');
  const blaming = (reason: 'Slow' | 'Unresponsive') => said(2_000, { reason, instances: ['dns-1'] });
  const busy = { overload: 'a load average of 12 on 2 CPUs' };

  it.each<[string, string, Partial<CellObservation>[]]>([
    ['inconclusive', 'late probes on a busy host', [late, busy]],
    ['inconclusive', 'a slow bystander on a busy host', [blaming('Slow'), busy]],
    [
      'inconclusive',
      'late probes, where why names the load',
      [late, said(2_000, { reason: 'Overloaded', isCause: false })],
    ],
    ['unnamed', 'late probes on an idle host', [late]],
    ['unnamed', 'a failed probe', [noticed, busy]],
    ['blames', 'a bystander that is called frozen', [blaming('Unresponsive'), busy]],
    ['lost', 'a loss beside late probes', [late, { losses: ['a write'] }, busy]],
  ])('is %s with %s', (outcome, _, changes) => {
    expect(judged(...changes).outcome).toBe(outcome);
  });

  it('names the load, and keeps the matrix from passing', () => {
    const cells = [judged(), judged(late, busy)];
    expect(cells.flatMap(cellFindings)).toEqual([expect.stringContaining('too busy to judge it, with a load average')]);
    expect([verdictOfMatrix({ rows: [], cells }), verdictOfMatrix({ rows: [], cells }, false)]).toEqual([
      'Inconclusive',
      'Passed',
    ]);
  });
});

it('the reports show the cells that did not run, and keep what a cluster says as text', () => {
  const cells = [judged(noticed, said(2_000, { sentence: '<script>' }))];
  const matrix = { rows: [{ service: 'dns', faults: ['kill', 'delay'] }], cells, endedEarly: 'it was interrupted' };
  const text = matrixPage(matrix);
  expect(matrixLines(matrix).slice(0, 2)).toEqual(['SERVICE   1   2', 'dns       -  2s']);
  for (const part of ['href="#dns.delay"', 'id="dns.delay"', 'not run', '&#60;script&#62;', 'it was interrupted'])
    expect(text).toContain(part);
  expect(text).not.toContain('<script');
});
