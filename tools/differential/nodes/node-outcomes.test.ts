import { expect, it } from '@jest/globals';
import { share } from '../../test/variations.ts';
import { readRecord } from '../controllers/record.ts';
import { verdictOf } from './compare/verdict.ts';
import { recorded } from './recorded.ts';
import { generateScenarios, type Scenario } from './scenarios/scenarios.ts';
import { runInProcesses } from './sides/processes-side.ts';
import { batchSize, type Observations } from './sides/run-stages.ts';
import { runSimulated } from './sides/simulated-side.ts';

const record = readRecord(recorded.file);
const all = generateScenarios(recorded.seed, recorded.count);
/** These run with every seed. */
const constant = [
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

/** So many of the constant scenarios, and so many of all. */
function batches(constantCount: number, otherCount: number): [number, Scenario[]][] {
  const chosen = new Set([...share(constant, constantCount), ...share(all, otherCount)]);
  return [...Map.groupBy(chosen, (_, index) => Math.floor(index / batchSize))];
}

it('the record has every scenario (run `npm run differential:nodes -- --record`)', () => {
  expect(Object.keys(record)).toEqual(all.map(({ name }) => name));
  expect(constant).toHaveLength(10);
});

it.each(batches(constant.length, 6))(
  "simulated pods end as upstream's did, or say that they cannot know: batch %d",
  async (_, scenarios) => expectAgreement(scenarios, await runSimulated(scenarios)),
  180_000,
);

// In real time, and mostly idle.
it.concurrent.each(batches(4, 3))(
  'simulated pods end the same way with --processes: batch %d [needs nats-server]',
  async (_, scenarios) => expectAgreement(scenarios, await runInProcesses(scenarios)),
  900_000,
);

function expectAgreement(scenarios: readonly Scenario[], observations: Observations): void {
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
