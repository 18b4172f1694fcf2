import { readFileSync } from 'node:fs';
import { type JestStep, systemWorkers } from './jest-step.ts';
import { rotatedFiles, rotatingFiles } from './rotated-files.ts';
import { share } from './rotation.ts';
import { provideSeed } from './seed.ts';
import { type Tier, tiersOfFile } from './tiers.ts';

export interface Plan {
  /** Rows run side by side, and the steps of a row in turn. A string is a script of `package.json`. */
  readonly rows: readonly (readonly (JestStep | string)[])[];
  /** The tier's files that are left to other seeds. */
  readonly rotatedFiles: readonly string[];
}

/** The API tests that depend most on how objects are stored; the long run gives all of them to an etcd. */
const storageTests = /test\/api\/(lists|objects|watches)\.(system\.)?test/;
const deployments = /test\/controllers\/workloads\/deployments/;
const campaigns = /test\/resilience\/storage\/(killed-members|mixed-faults|partitions)/;
const overProtobuf = { ORRERY_TEST_OBJECTS: 'protobuf' };
const onEtcd = { ORRERY_TEST_STORAGE: 'etcd' };
const reversed = { ORRERY_TEST_ORDER: 'reverse' };
const long = { ORRERY_TEST_LONG: '1' };

/** All that a tier runs. The long tier runs every file, whole. The others prefer what tests the `changed` paths. */
export function planOfTier(tier: Tier, files: readonly string[], changed: readonly string[] = []): Plan {
  provideSeed();
  const matching = (...patterns: RegExp[]) => files.filter((path) => patterns.some((pattern) => pattern.test(path)));
  if (tier === 'long') {
    const steps: JestStep[] = [
      { name: 'whole', files, variables: long },
      { name: 'reversed', files: files.filter((path) => !tiersOfFile(path).includes('long')), variables: reversed },
      {
        name: 'on etcd',
        files: matching(/test\/api\//, /test\/security\/access\//).filter(isPlain),
        variables: onEtcd,
      },
      { name: 'over protobuf', files: matching(/test\/(api|controllers)\//).filter(isPlain), variables: overProtobuf },
      { name: 'simulation', files: matching(/(storage|cluster)\.simulation/), variables: { SIM_SEEDS: '200' } },
      { name: 'campaigns', files: matching(campaigns), variables: { ORRERY_RUNS: '20' } },
    ];
    return { rows: [steps], rotatedFiles: [] };
  }
  const all = files.filter((path) => tiersOfFile(path).includes(tier));
  const rotated = rotatedFiles(
    rotatingFiles(all, (path) => readFileSync(path, 'utf8')),
    changed,
  );
  const own = all.filter((path) => !rotated.includes(path));
  if (tier === 'quick')
    return { rows: [[{ name: 'tests', files: own, tier }], ['lint', 'typecheck']], rotatedFiles: rotated };
  const again = (name: string, variables: JestStep['variables'] & object, ...patterns: RegExp[]): JestStep => ({
    name,
    files: share(matching(...patterns), 1, name),
    variables,
    workers: 1,
  });
  return {
    rows: [
      [{ name: 'system', files: own, tier, workers: systemWorkers }],
      [again('on etcd', onEtcd, storageTests), again('over protobuf', overProtobuf, storageTests, deployments)],
    ],
    rotatedFiles: rotated,
  };
}

/** Shard `index` of `count`, from 1. The files of all steps are dealt in turn, so a step may have none. */
export function shardOf(plan: Plan, index: number, count: number): Plan {
  let dealt = 0;
  const isOwn = () => dealt++ % count === index - 1;
  const rows = plan.rows.map((row) =>
    row.flatMap<JestStep | string>((step) =>
      typeof step === 'string' ? [step].filter(isOwn) : { ...step, files: step.files.filter(isOwn) },
    ),
  );
  return { ...plan, rows };
}

/** These files once, without checks. */
export function planOfFiles(files: readonly string[], tier?: Tier): Plan {
  if (tier === 'long') return { rows: [[{ name: 'tests', files, variables: long }]], rotatedFiles: [] };
  const own = files.filter((path) => tier === undefined || tiersOfFile(path).includes(tier));
  const step = { name: 'tests', files: own, tier, ...(tier === 'system' && { workers: systemWorkers }) };
  return { rows: [[step]], rotatedFiles: [] };
}

function isPlain(path: string): boolean {
  return !path.endsWith('.machine.test.ts');
}
