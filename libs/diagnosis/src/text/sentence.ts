import type { Diagnosis, Evidence, Statement } from '../model/diagnosis.ts';
import { idText } from '../model/object-id.ts';
import { oneLine } from './words.ts';

const logLinesMax = 5;
const quotedLengthMax = 200;

/** A clause, for a reader in the namespace `from`. */
export function statementText({ object, text }: Statement, from?: string): string {
  return object ? `${oneLine(idText(object, from))} ${text}` : text;
}

/** The symptom, the root cause, and the statement that leads to it. */
export function sentenceOf(chain: readonly Statement[]): string {
  const from = chain[0]?.object?.namespace;
  const [symptom, ...causes] = chain.map((statement) => statementText(statement, from));
  const [root, link] = causes.reverse();
  if (root === undefined) return `${symptom}.`;
  const isLinkNeeded =
    link !== undefined && !['ReplicaSet', 'EndpointSlice'].includes(chain.at(-2)?.object?.kind ?? '');
  return `${symptom}${isLinkNeeded ? `: ${link}` : ''} because ${root}.`;
}

/** Adds the last lines of the log that a statement's `logs` names, oldest first: the last one to the sentence, and several as evidence. */
export function withLogLines(diagnosis: Diagnosis, lines: readonly string[]): Diagnosis {
  const texts = lines.map((line) => oneLine(line)).filter((text) => text !== '');
  const last = texts.at(-1);
  if (last === undefined) return diagnosis;
  const logs = texts.slice(-logLinesMax).map((text): Evidence => ({ source: 'log', text }));
  const sentence = `${diagnosis.sentence.slice(0, -1)}; the last log line is "${oneLine(last, quotedLengthMax)}".`;
  return { ...diagnosis, sentence, evidence: [...logs, ...diagnosis.evidence] };
}
