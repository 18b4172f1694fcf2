import { formatTime, pluralOf } from '@orrery/runtime';
import type { Diagnosis, Origin, Problem, Suspect } from '../model/diagnosis.ts';
import { counted, oneLine } from './words.ts';

/** The sentence, and then its details, indented. */
export function diagnosisLines({ sentence, origin, evidence, also, notes }: Diagnosis): string[] {
  return [
    sentence,
    ...also.map((text) => `  also: ${text}`),
    ...notes.map((text) => `  note: ${text}`),
    ...originLines(origin),
    ...evidence.map(({ source, text }) => `  ${source}: ${text}`),
  ];
}

/** One entry of a list of problems: the namespace and the sentence, and then, indented, its origin and extent. */
export function problemLines({ diagnosis: { object, sentence, origin }, affected, counts }: Problem): string[] {
  const extent = Object.entries(counts).map(([kind, count]) => counted(count, kind, kindInPlural(kind)));
  return [
    object.namespace === '' ? sentence : `${oneLine(object.namespace)}: ${sentence}`,
    ...originLines(origin),
    ...(affected.length > 1 ? [`  affects: ${oneLine(extent.join(', '))}`] : []),
  ];
}

/** Their count, and either their sentences or how to get them. */
export function suspectLines(suspects: readonly Suspect[], isListed: boolean): string[] {
  if (suspects.length === 0) return isListed ? ['No suspects found.'] : [];
  const count = `${counted(suspects.length, 'suspect')} found, which may be intended`;
  if (!isListed) return [`${count}; add --suspects for the list.`];
  return [
    `${count}:`,
    ...suspects.map(({ object: { namespace }, sentence }) => `  ${namespace && `${oneLine(namespace)}: `}${sentence}`),
  ];
}

function originLines(origin: Origin | undefined): string[] {
  return origin ? [`  began: ${oneLine(origin.text)} (revision ${origin.revision}, ${formatTime(origin.timeMs)})`] : [];
}

/** A kind such as Endpoints is a plural already. */
function kindInPlural(kind: string): string {
  return /[^su]s$/.test(kind) ? kind : pluralOf(kind);
}
