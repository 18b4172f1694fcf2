import type { Diagnosis, Evidence, Statement } from '../model/diagnosis.ts';
import { sentenceOf } from '../text/sentence.ts';
import { oneLine } from '../text/words.ts';
import type { Verdict } from './root-causes.ts';

/** Of evidence, further problems and notes, each. */
const linesMax = 10;

/** Puts a verdict into words. `others` are the object's further verdicts. */
export function diagnosisOf(verdict: Verdict, others: readonly Verdict[] = []): Diagnosis {
  const chain = chainOf(verdict);
  const further = others.filter(
    ({ health, isCauseKnown, key }) => health === 'problem' && isCauseKnown && key !== verdict.key,
  );
  return {
    object: verdict.object,
    health: verdict.health,
    sentence: sentenceOf(chain),
    chain,
    cause: chain.at(-1) as Statement,
    evidence: [...new Map(evidenceOf(verdict).map((one) => [one.text, one])).values()].slice(0, linesMax),
    also: further.slice(0, linesMax).map((other) => sentenceOf(chainOf(other))),
    notes: others
      .filter(({ finding }) => finding.isNote)
      .slice(0, linesMax)
      .map((other) => sentenceOf(chainOf(other))),
  };
}

function chainOf(verdict: Verdict): Statement[] {
  const chain = statementsOf(verdict);
  const { remark } = verdict.finding;
  if (remark === undefined || verdict.next?.health === 'problem') return chain;
  const last = chain.at(-1) as Statement;
  return chain.with(-1, { ...last, text: `${last.text}; ${oneLine(remark)}` });
}

function statementsOf({ object, finding, next, health, isCauseKnown }: Verdict): Statement[] {
  const own = statementOf({ ...finding, object, text: (next && finding.symptom) ?? finding.text });
  if (next) return [own, ...chainOf(next)];
  if (finding.cause) return [own, statementOf(finding.cause)];
  return [health === 'problem' && !isCauseKnown ? { ...own, text: `${own.text}; the cause is unknown` } : own];
}

function statementOf({ object, reason, text, fields, logs }: Statement): Statement {
  const words = { reason: oneLine(reason), text: oneLine(text).replace(/\.$/, '') };
  return { ...(object && { object }), ...words, ...(fields && { fields }), ...(logs && { logs }) };
}

function evidenceOf({ finding, next }: Verdict): Evidence[] {
  const own = (finding.evidence ?? []).map((one) => ({ ...one, text: oneLine(one.text) }));
  return next ? [...evidenceOf(next), ...own] : own;
}
