import { plain } from '@orrery/runtime';
import { type Fault, situationTexts } from '../plans/trial-plan.ts';
import { headlineOf, kindOf } from '../state/comparison.ts';
import { faultsOf, type Sighting } from './failure.ts';

const write = 'an interrupted write';
const stale = 'a stale cache';
const missed = 'missed events';
const drift = 'drift';
const lost = 'a lost pod';

/** Faults that reach the same bugs. Users' files of accepted findings have these words. */
const triggers: Record<Fault, string> = {
  'kill-after-write': write,
  'kill-before-write': write,
  'lost-response': write,
  conflict: write,
  error: write,
  'stale-cache': stale,
  'stale-restart': stale,
  'stale-owner': stale,
  'missed-states': missed,
  downtime: missed,
  recreate: missed,
  restart: 'a restart',
  'delete-owned': drift,
  'edit-owned': drift,
  'lost-pod': lost,
  'lost-node': lost,
};

/** One line for each symptom, with its trigger. They depend on no value, seed, line number or order of trials. */
export function identitiesOf(sighting: Sighting): string[] {
  return symptomsOf(sighting).map((symptom) => identityOf(symptom, triggersOf(sighting)));
}

/** For each symptom, the lines that accept it: its own, and those with one of its triggers or with none. */
export function acceptingLinesOf(sighting: Sighting): string[][] {
  const all = triggersOf(sighting);
  const choices = [all, ...all.map((one) => [one]), []];
  return symptomsOf(sighting).map((symptom) => choices.map((some) => identityOf(symptom, some)));
}

export function normalizedLine(text: string): string {
  return plain(text.replace(/\s+/g, ' ').trim()).normalize();
}

/** A guess, which decides only what is listed together. Each keeps its own files and identities. */
export function haveOneCause(one: Sighting, other: Sighting): boolean {
  if (one.finding.isDenial && other.finding.isDenial) return true;
  if (one.finding.headline === other.finding.headline) return true;
  const shared = triggersOf(one).filter((trigger) => triggersOf(other).includes(trigger));
  const [key, otherKey] = [one, other].map(({ finding }) => finding.differences?.[0]?.key);
  // One watch serves a whole kind, and one piece of code updates an object, whichever of its fields has changed.
  if (key && otherKey && kindOf(key) === kindOf(otherKey) && shared.includes(drift)) return true;
  if (key && key === otherKey && one.plan.field && other.plan.field && wordingOf(one) === wordingOf(other)) return true;
  return shared.length > 0 && (repeats(one, other) || includes(one, other));
}

/** `later` shows what `first` has shown, perhaps in another object of that kind or among other differences. */
export function repeats(first: Sighting, later: Sighting): boolean {
  return shapeOf(first) === shapeOf(later) || includes(later, first);
}

/** The headline without the names of objects and steps. */
export function shapeOf({ finding: { headline, differences } }: Sighting): string {
  const key = differences?.[0]?.key;
  if (key !== undefined) return headline.replace(key, kindOf(key));
  return headline.replace(/ \S+ too often in ".*"$/, ' too often');
}

function includes(whole: Sighting, part: Sighting): boolean {
  const symptoms = symptomsOf(whole);
  return part.finding.differences !== undefined && symptomsOf(part).every((one) => symptoms.includes(one));
}

/** The headline without object and fields, which tells the oracles apart. */
function wordingOf({ plan, finding: { headline, differences } }: Sighting): string {
  const { key = '', path = '' } = differences?.[0] ?? {};
  return [key, path, plan.field?.field ?? ''].reduce((text, name) => text.replace(name, ''), headline);
}

/** Pods and status count only where nothing else differs: they usually follow from the rest. */
function symptomsOf({ finding: { headline, differences = [] }, denials }: Sighting): readonly string[] {
  if (differences.length === 0) return denials ?? [headline.replace(/(\.go):\d+$/, '$1')];
  const leading = differences.filter(({ key, path }) => kindOf(key) !== 'Pod' && !path.startsWith('status'));
  return (leading.length > 0 ? leading : differences).map(headlineOf);
}

function triggersOf({ plan, finding }: Sighting): string[] {
  if (finding.isDenial) return [];
  if (plan.situation) return [situationTexts[plan.situation.kind]];
  if (plan.field) return [`a change of ${plan.field.field}`];
  return [...new Set(faultsOf(plan).map((fault) => triggers[fault]))].sort();
}

function identityOf(symptom: string, after: readonly string[]): string {
  return normalizedLine(after.length === 0 ? symptom : `${symptom}, after ${after.join(' and ')}`);
}
