import { expect } from '@jest/globals';
import { readRecord } from '../controllers/record.ts';
import { verdictOf } from './compare/verdict.ts';
import { recorded } from './recorded.ts';
import { generateScenarios, type Scenario } from './scenarios/scenarios.ts';
import { batchSize, type Observations } from './sides/run-stages.ts';

export const record = readRecord(recorded.file);
export const all = generateScenarios(recorded.seed, recorded.count);
/** These run with every seed. */
export const constant = [
  'liveness port name unknown',
  'targetPort name unknown',
  'targetPort number wrong',
  'waits for a missing Service',
  'all ingress denied',
  'egress without DNS',
  'write to a read-only root',
  'Secret only for root',
  'memory without a unit',
  'loop ignores SIGTERM',
].flatMap((mistake) => all.find(({ name }) => name.includes(mistake)) ?? []);

/** Each scenario once, in numbered batches. */
export function batches(scenarios: readonly Scenario[]): [number, Scenario[]][] {
  return [...Map.groupBy(new Set(scenarios), (_, index) => Math.floor(index / batchSize))];
}

export function expectAgreement(scenarios: readonly Scenario[], observations: Observations): void {
  const verdicts = scenarios.map(({ name, needsImage }) => {
    const [expected = [], observed = []] = [record[name], observations[name]];
    const verdict = verdictOf({ needsImage }, expected, observed);
    const unreported = observed.map((one) => ({ ...one, events: [] }));
    if (verdict.kind === 'cannot judge')
      expect(verdictOf({ needsImage }, expected, unreported).kind).not.toBe('cannot judge');
    return { name, ...verdict };
  });
  expect(verdicts.filter(({ kind }) => kind !== 'same' && kind !== 'cannot judge')).toEqual([]);
}
