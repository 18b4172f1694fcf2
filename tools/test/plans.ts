import { readFileSync } from 'node:fs';
import { type JestStep, systemWorkers } from './jest-step.ts';
import { runsAlone } from './needs.ts';
import { type Tier, tiersOfFile } from './tiers.ts';

/** A string is a script of `package.json`. */
export type Step = JestStep | string;
/** Rows run side by side, and the steps of a row in turn. */
export type Stage = readonly (readonly Step[])[];
/** Stages run in turn. */
export type Plan = readonly Stage[];

/** CI repeats a few of the API tests in each of these ways, and the long tier all of them. */
const repeated: readonly JestStep[] = [
  {
    name: 'on etcd',
    files: ['test/api/watches.test.ts', 'test/api/fencing.test.ts'],
    variables: { ORRERY_TEST_STORAGE: 'etcd' },
    workers: 1,
  },
  {
    name: 'over protobuf',
    files: ['test/api/objects.test.ts'],
    variables: { ORRERY_TEST_OBJECTS: 'protobuf' },
    workers: 1,
  },
];

/** All that a tier of CI runs. */
export function planOfTier(tier: 'quick' | 'system', files: readonly string[]): Plan {
  const own = files.filter((path) => tiersOfFile(path).includes(tier));
  if (tier === 'quick') return [[[{ name: 'tests', files: own, tier }], ['lint', 'typecheck']]];
  return [[['test:prepare'], repeated], [stepsOf({ name: 'system', files: own, tier, workers: systemWorkers })]];
}

/** These files once, without checks. */
export function planOfFiles(files: readonly string[], tier?: Tier): Plan {
  if (tier === 'long') return [[stepsOf({ name: 'tests', files, variables: { ORRERY_TEST_LONG: '1' } })]];
  const own = files.filter((path) => tier === undefined || tiersOfFile(path).includes(tier));
  return [[stepsOf({ name: 'tests', files: own, tier, ...(tier === 'system' && { workers: systemWorkers }) })]];
}

/** The step, and after it its files that must have the host to themselves. */
export function stepsOf(step: JestStep): JestStep[] {
  const { beside = [], alone = [] } = Object.groupBy(step.files, (path) =>
    runsAlone(readFileSync(path, 'utf8')) ? 'alone' : 'beside',
  );
  return [
    { ...step, files: beside },
    { ...step, name: `${step.name}, alone`, files: alone, workers: 1 },
  ].filter(({ files }) => files.length > 0);
}
