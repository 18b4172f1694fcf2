/**
 * A costly file has `@rotates SUBJECT, 90 CPU-seconds` in the comment at its very top. The figure is an estimate for a host with empty caches.
 * Each subject offers one file, and a run takes the first offer and those that still fit into its budget, beginning with the subjects that the change touches.
 */
import { hash } from 'node:crypto';
import { topComment } from './needs.ts';
import { type Environment, isWhole, share } from './rotation.ts';
import { subjects } from './subjects.ts';

/** What `.ci/run` spends on these files, unless the first offer alone costs more. */
export const cpuSecondsBudget = 120;
/** Of one file. */
const cpuSecondsMax = 400;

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
  const offers = [...Map.groupBy(files, ({ subject }) => subject)].flatMap(([subject, own]) => {
    const edited = own.filter(({ path }) => changed.includes(path));
    const touches = edited.length + changed.filter((path) => subjects[subject]?.sources.test(path)).length;
    const rank = rankOf(subject, touches, env);
    return share(edited.length > 0 ? edited : own, 1, subject, env).map((file) => ({ ...file, rank }));
  });
  const left = new Set(files.map(({ path }) => path));
  let spent = 0;
  for (const { path, subject, cpuSeconds } of offers.sort((one, other) => other.rank - one.rank)) {
    const cost = subjects[subject]?.isRequired ? 0 : cpuSeconds;
    if (cost > 0 && spent > 0 && spent + cost > cpuSecondsBudget) continue;
    spent += cost;
    left.delete(path);
  }
  return [...left];
}

/** Touched subjects rank above all others, and each is first with a chance in proportion to its changed files (weighted random sampling). */
function rankOf(subject: string, touches: number, env: Environment): number {
  const random = hash('sha256', `${env.ORRERY_TEST_SEED} ${subject}`, 'buffer').readUInt32BE() / 2 ** 32;
  return touches === 0 ? random - 1 : random ** (1 / touches);
}
