import { expect, it } from '@jest/globals';
import type { GeneratedUpdate } from '../plans/trial-plan.ts';
import type { TrialOutcome } from '../trial/trial-order.ts';
import { patchBetween } from '../updates/sample-content.ts';
import { type Screening, withChanges } from '../updates/screening.ts';
import type { Course } from './course.ts';
import { Planner } from './planner.ts';
import { TrialQueue } from './trial-queue.ts';

const content = { metadata: {}, spec: { a: true, b: true, c: true, d: true } };
const note = { apiVersion: 'example.com/v1', kind: 'Note', ...content, metadata: { name: 'hello' } };
const crd = {
  kind: 'CustomResourceDefinition',
  spec: { group: 'example.com', names: { kind: 'Note' }, versions: [{ name: 'v1' }] },
};
const observed = { objects: [{ key: 'Note hello', object: note }], writes: [], watched: [], state: new Map() };

function courseOf(update?: GeneratedUpdate, doubt?: 'stuck'): Course {
  const steps = [{ name: 'create', action: 'apply', objects: [note] }, ...(update?.steps ?? [])];
  const scenario = { steps, installation: [{ object: crd }] };
  const diagnosis = { doubts: [undefined, doubt] };
  return { scenario, update, calm: steps.map(() => observed), diagnosis } as unknown as Course;
}

/** Each new value of a field of the spec looks fine at a quick look. */
function outcomeOf({ changes }: Screening): TrialOutcome {
  const effective = changes.filter(({ edit }) => Object.values(edit.patch?.spec ?? {}).includes(false));
  const update = { patch: patchBetween(content, withChanges(content, effective).content) };
  return { screened: { effective, update } } as unknown as TrialOutcome;
}

/** Plans for an operator that rejects a change of the field `refused` only later. */
async function planWith(refused: string) {
  const tried: string[] = [];
  const queue = new TrialQueue({ index: 1, count: 1 });
  const planner = new Planner({ kinds: ['field'], seed: 1, onNote: () => undefined }, queue, async (update) => {
    const fields = Object.keys(Object(update.steps[0]?.objects[0]).spec);
    tried.push(fields.join(''));
    return courseOf(update, fields.includes(refused) ? 'stuck' : undefined);
  });
  planner.plan(courseOf());
  for (let trial = queue.take(); trial; trial = queue.take())
    if (trial.plan.screening) await trial.onOutcome?.(outcomeOf(trial.plan.screening));
  return { tried, updates: planner.updates, gaps: planner.gaps };
}

it('halves a generated update until its baseline is not stuck', async () => {
  expect(await planWith('b')).toEqual({ tried: ['abcd', 'ab', 'a'], updates: { Note: ['spec.a'] }, gaps: [] });
});

it('reports a gap if the last field is stuck too', async () => {
  expect(await planWith('a')).toEqual({
    tried: ['abcd', 'ab', 'a'],
    updates: {},
    gaps: ['no update of Note ends ready'],
  });
});
