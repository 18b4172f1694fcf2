import { type DescribedRule, type Finding, note, problem } from '../../engine/rule.ts';
import type { Evidence } from '../../model/diagnosis.ts';
import { ageText, listText, oneLine } from '../../text/words.ts';
import type { FieldFight, HotLoop } from '../../view/observations.ts';

/** A loop without a write for so long is over. */
const loopIdleMs = 30_000;
const turnsShownMax = 6;
const valueLengthMax = 60;

/** Two writers that fight over a field, and a controller that its own writes keep busy. */
export const writePatternRule: DescribedRule = {
  finds: {
    problems: ['two writers that fight over a field', 'a hot loop of writes'],
    notes: ['a hot loop that has stopped'],
  },
  check({ metadata }, { observations, nowMs }) {
    const pattern = observations.writePatterns?.get(metadata.uid);
    return pattern && (pattern.type === 'fight' ? fight(pattern, nowMs) : hotLoop(pattern, nowMs));
  },
};

function fight({ field, turns }: FieldFight, nowMs: number): Finding {
  const action = ({ writer, value }: FieldFight['turns'][number]) =>
    `${writer} ${value === undefined ? 'removes it' : `sets it to ${oneLine(JSON.stringify(value), valueLengthMax)}`}`;
  const evidence = turns.slice(-turnsShownMax).map(
    (turn): Evidence => ({
      source: 'history',
      text: `revision ${turn.revision}: ${action(turn)}`,
      timeMs: turn.timeMs,
    }),
  );
  const extent = `${turns.length} turns, the last ${ageText(Math.max(0, nowMs - (turns.at(-1)?.timeMs ?? nowMs)))} ago`;
  const text = `has two writers fighting over ${field}: ${turns.slice(-2).map(action).join(', and ')} (${extent})`;
  return problem('FieldFight', text, { evidence });
}

function hotLoop({ writer, fields, count, durationMs, lastMs }: HotLoop, nowMs: number): Finding {
  const changing = fields.length > 0 ? `, changing ${listText(fields)}` : '';
  const writes = `${writer} wrote it ${count} times in ${ageText(Math.max(1_000, durationMs))}${changing}, and each write triggered the next`;
  if (nowMs - lastMs <= loopIdleMs) return problem('HotLoop', `is in a hot loop: ${writes}`);
  return note('HotLoop', `was in a hot loop until ${ageText(nowMs - lastMs)} ago: ${writes}`);
}
