import type { JestStep } from './jest-step.ts';
import { type Tier, tiersOfFile } from './tiers.ts';

/** Rows run side by side, and the steps of a row in turn. A string is a script of `package.json`. */
export type Plan = readonly (readonly (JestStep | string)[])[];

/** The API tests that depend most on how objects are stored; the long run gives all of them to an etcd. */
const storageTests = /test\/api\/(lists|objects|watches)\.test/;
const campaigns = /test\/resilience\/storage\/(killed-members|mixed-faults|partitions)/;
/** Tests that do more where `ORRERY_TEST_LONG` is set. */
const thorough = [
  /test\/resilience\/faults\/[\w-]+\.test/,
  /test\/api\/(kubectl\/|every-kind)/,
  /test\/history\/at-equals-served/,
  /test\/cli\/first-session/,
  /libs\/raft\/src\/raft\.property/,
  /mutations\.simulation/,
];
const overProtobuf = { ORRERY_TEST_OBJECTS: 'protobuf' };
const onEtcd = { ORRERY_TEST_STORAGE: 'etcd' };

/** All that a tier runs. */
export function planOfTier(tier: Tier, files: readonly string[]): Plan {
  const own = files.filter((path) => tiersOfFile(path).includes(tier));
  const matching = (...patterns: RegExp[]) => files.filter((path) => patterns.some((pattern) => pattern.test(path)));
  const again = (name: string, variables: JestStep['variables'], ...patterns: RegExp[]): JestStep => ({
    ...stepsOf(matching(...patterns), { variables }).parallel,
    name,
  });
  switch (tier) {
    case 'quick':
      return [[{ ...stepsOf(own, { tier }).parallel, name: 'tests' }], ['lint', 'typecheck']];
    case 'system': {
      const { parallel, machine, simulation } = stepsOf(own, { tier });
      const deployments = /test\/controllers\/workloads\/deployments/;
      return [
        [parallel],
        [
          machine,
          again('on etcd', onEtcd, storageTests),
          again('over protobuf', overProtobuf, storageTests, deployments),
          simulation,
        ],
      ];
    }
    case 'long': {
      const variables = { ORRERY_TEST_LONG: '1' };
      const { parallel, machine, simulation } = stepsOf([...new Set([...own, ...matching(...thorough)])], {
        variables,
      });
      return [
        [
          parallel,
          again('on etcd', onEtcd, /test\/api\//, /test\/security\/access\//),
          again('over protobuf', overProtobuf, /test\/api\//, /test\/controllers\//),
          { ...simulation, name: 'planted bugs' },
          stepsOf(matching(/(storage|cluster)\.simulation/), { variables: { SIM_SEEDS: '200' } }).simulation,
        ],
        [machine, { ...stepsOf(matching(campaigns), { variables: { ORRERY_RUNS: '20' } }).machine, name: 'campaigns' }],
      ];
    }
  }
}

/** These files once, without checks. */
export function planOfFiles(files: readonly string[], tier?: Tier): Plan {
  if (tier === 'long') return [Object.values(stepsOf(files, { variables: { ORRERY_TEST_LONG: '1' } }))];
  const own = files.filter((path) => tier === undefined || tiersOfFile(path).includes(tier));
  return [Object.values(stepsOf(own, { tier }))];
}

function stepsOf(files: readonly string[], settings: Pick<JestStep, 'tier' | 'variables'>) {
  const byProject = Map.groupBy(files, (path) => /\.(machine|simulation)\.test\.ts$/.exec(path)?.[1] ?? 'parallel');
  const step = (project: JestStep['project']): JestStep => ({
    name: project,
    project,
    files: byProject.get(project) ?? [],
    ...settings,
  });
  return { parallel: step('parallel'), machine: step('machine'), simulation: step('simulation') };
}
