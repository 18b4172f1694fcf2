/** The long tier, in parts that should each take at most half an hour on two cores. */
import { repeats, type Subject, subjects, type Variables } from './long-parts-table.ts';
import { type Plan, stepsOf } from './plans.ts';

interface LongPart {
  readonly name: string;
  readonly subject: Subject;
  readonly variables: Variables;
  readonly runs: (testFile: string) => boolean;
}

const longParts: readonly LongPart[] = [
  ...Object.entries(subjects).flatMap(([name, subject]) =>
    partsOf(name, subject, { ORRERY_TEST_LONG: '1' }, (path) => subjectOf(path) === subject),
  ),
  ...Object.entries(repeats).flatMap(([name, subject]) =>
    partsOf(name, subject, {}, (path) => subject.files.test(path)),
  ),
];

export const longPartNames: readonly string[] = longParts.map(({ name }) => name);

export function planOfPart(name: string, testFiles: readonly string[]): Plan {
  return longParts
    .filter((part) => part.name === name)
    .map(({ runs, variables }) => [stepsOf({ name, files: testFiles.filter(runs), variables })]);
}

/** A test file affects only the parts that run it, and a directory's README none. */
export function affectedParts(changed: readonly string[]): string[] {
  const affects = (path: string, { runs, subject }: LongPart): boolean => {
    if (path.endsWith('.test.ts')) return runs(path);
    return !path.endsWith('/README.md') && [subject.files, ...subject.sources].some((pattern) => pattern.test(path));
  };
  return longParts.filter((part) => changed.some((path) => affects(path, part))).map(({ name }) => name);
}

function partsOf(name: string, subject: Subject, common: Variables, runs: LongPart['runs']): LongPart[] {
  const { parts = [{}] } = subject;
  return parts.map((variables, at) => ({
    name: parts.length > 1 ? `${name}-${at + 1}` : name,
    subject,
    variables: { ...common, ...variables },
    runs,
  }));
}

function subjectOf(testFile: string): Subject | undefined {
  return Object.values(subjects).find(({ files }) => files.test(testFile));
}
