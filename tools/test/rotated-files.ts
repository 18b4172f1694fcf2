/**
 * A rotating file has `@rotates SUBJECT, 90 CPU-seconds` in the comment at its very top. The figure is an estimate for a host with empty caches.
 * A file is costly if it exceeds the budget by itself. Each subject offers one costly file and one other, and those that the change touches come first.
 *
 * A run takes one file of each required subject, the first costly offer, and the other offers that fit into the budget.
 * For one seed in four, a file that is drawn regardless of the change runs too.
 */
import { hash } from 'node:crypto';
import { topComment } from './needs.ts';
import { type Environment, isWhole, share } from './rotation.ts';
import { subjects } from './subjects.ts';

export const cpuSecondsBudget = 120;
/** Of one file. */
const cpuSecondsMax = 400;
/** One seed in this many draws a file. */
export const drawPeriod = 4;

export interface RotatingFile {
  readonly path: string;
  readonly subject: string;
  readonly cpuSeconds: number;
}

/** Those of the files that rotate. Throws for one that no run could choose. */
export function rotatingFiles(files: readonly string[], textOf: (path: string) => string): RotatingFile[] {
  return files.flatMap((path) => {
    const comment = topComment(textOf(path));
    if (!comment.includes('@rotates')) return [];
    const [, subject = '', cost] = /@rotates (.+), (\d+) CPU-seconds/.exec(comment) ?? [];
    if (!Object.hasOwn(subjects, subject) || Number(cost) > cpuSecondsMax)
      throw new Error(
        `${path}: write "@rotates SUBJECT, N CPU-seconds", with a subject of tools/test/subjects.ts and at most ${cpuSecondsMax}`,
      );
    return { path, subject, cpuSeconds: Number(cost) };
  });
}

/** The files that this run leaves out. `changed` has the paths that the change touches. */
export function rotatedFiles(
  files: readonly RotatingFile[],
  changed: readonly string[],
  env: Environment = process.env,
): string[] {
  if (isWhole(env)) return [];
  const { required = [], costly = [], cheap = [] } = Object.groupBy(files, classOf);
  const chosen = new Set([
    ...offersOf(required, changed, env),
    ...offersOf(costly, changed, env).slice(0, 1),
    ...drawnFrom(files, env),
  ]);
  let spent = 0;
  for (const file of offersOf(cheap, changed, env)) {
    if (spent + file.cpuSeconds > cpuSecondsBudget) continue;
    spent += file.cpuSeconds;
    chosen.add(file);
  }
  return files.filter((file) => !chosen.has(file)).map(({ path }) => path);
}

function classOf({ subject, cpuSeconds }: RotatingFile): 'required' | 'costly' | 'cheap' {
  if (subjects[subject]?.isRequired) return 'required';
  return cpuSeconds > cpuSecondsBudget ? 'costly' : 'cheap';
}

/** One file of each subject, an edited one if there is any. The most relevant subject comes first. */
function offersOf(files: readonly RotatingFile[], changed: readonly string[], env: Environment): RotatingFile[] {
  const offers = [...Map.groupBy(files, ({ subject }) => subject)].flatMap(([subject, own]) => {
    const edited = own.filter(({ path }) => changed.includes(path));
    const touches = edited.length + changed.filter((path) => subjects[subject]?.sources.test(path)).length;
    const rank = rankOf(subject, touches, env);
    return share(edited.length > 0 ? edited : own, 1, subject, env).map((file) => ({ file, rank }));
  });
  return offers.sort((one, other) => other.rank - one.rank).map(({ file }) => file);
}

/** Touched subjects rank above all others, and each is first with a chance in proportion to its changed files (weighted random sampling). */
function rankOf(subject: string, touches: number, env: Environment): number {
  const random = hash('sha256', `${env.ORRERY_TEST_SEED} ${subject}`, 'buffer').readUInt32BE() / 2 ** 32;
  return touches === 0 ? random - 1 : random ** (1 / touches);
}

/** At most one file. Each has one of any `drawPeriod * files.length` consecutive seeds. */
function drawnFrom(files: readonly RotatingFile[], env: Environment): RotatingFile[] {
  const lots = files.flatMap((file) => [[file], ...Array.from({ length: drawPeriod - 1 }, () => [])]);
  return share(lots, 1, 'draw', env).flat();
}
