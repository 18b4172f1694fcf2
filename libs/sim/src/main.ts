/** `npm run sim`: the storage simulator and the cluster simulator. */
import { parseArgs } from 'node:util';
import { parseKubernetesVersion, ReleaseChoiceError } from '@orrery/api/basics';
import { simulateStorage } from './campaign/simulate-storage.ts';
import { findPlantedBugs } from './cluster-campaign/find-planted-bugs.ts';
import { runClusterSeeds } from './cluster-campaign/run-cluster-seeds.ts';
import { clusterMutations } from './mutations/cluster-mutations.ts';
import { UnknownMutationError } from './mutations/mutations.ts';

const USAGE = `usage: npm run sim -- storage|cluster [OPTION]...

  --seed N              run one seed
  --seeds N [--from N]  run many (default: 100 from 1)
  --mutation NAME       plant a bug, and run seeds until one finds it
  --mutations           do that for every planted bug
  --jobs N              worker processes (default 2)

  --steps N             cluster: user actions and faults for each seed (default 16)
  --fault NAME          cluster: inject only this fault
  --kubernetes-version VERSION
                        cluster: such as 1.33 or 1.36 (default 1.38)
  --minutes N           storage: virtual time with faults for each seed (default 10; 4 with a planted bug)
  --lines N             storage: lines printed of a failure's history (default 60)`;

const { values, positionals } = readArguments();

function readArguments() {
  try {
    return parseArgs({
      allowPositionals: true,
      options: {
        seed: { type: 'string' },
        seeds: { type: 'string' },
        from: { type: 'string' },
        steps: { type: 'string' },
        fault: { type: 'string' },
        'kubernetes-version': { type: 'string' },
        minutes: { type: 'string' },
        jobs: { type: 'string' },
        lines: { type: 'string' },
        mutation: { type: 'string' },
        mutations: { type: 'boolean' },
        help: { type: 'boolean', short: 'h' },
      },
    });
  } catch (error) {
    return refuse(`${(error as Error).message}\n${USAGE}`);
  }
}

function refuse(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(2);
}

function number(name: keyof typeof values): number | undefined {
  const text = values[name];
  if (text === undefined) return undefined;
  const value = text === '' ? Number.NaN : Number(text);
  return Number.isFinite(value) && value >= 0 ? value : refuse(`--${name} ${text} is not a number`);
}

function integer(name: keyof typeof values, min: number, max = 1e12): number | undefined {
  const value = number(name);
  if (value === undefined || (Number.isInteger(value) && value >= min && value <= max)) return value;
  return refuse(`--${name} must be an integer from ${min} to ${max}, not ${value}`);
}

function forbid(reason: string, ...names: (keyof typeof values)[]): void {
  for (const name of names) if (values[name] !== undefined) refuse(`--${name} ${reason}`);
}

function campaign() {
  const single = integer('seed', 0);
  const say = (line: string): void => void process.stdout.write(`${line}\n`);
  const jobs = integer('jobs', 1, 1024) ?? 2;
  if (single !== undefined) {
    forbid('cannot be combined with --seed', 'seeds', 'from');
    return { from: single, count: 1, jobs: 1, say };
  }
  const count = integer('seeds', 1) ?? (values.mutation || values.mutations ? 200 : 100);
  return { from: integer('from', 0) ?? 1, count, jobs, say };
}

function storage(): Promise<boolean> {
  forbid('is an option of the cluster simulator', 'steps', 'fault', 'kubernetes-version');
  return simulateStorage({
    ...campaign(),
    safetyMs: (number('minutes') ?? (values.mutation || values.mutations ? 4 : 10)) * 60_000,
    linesMax: number('lines') ?? 60,
    tellStory: values.seed !== undefined,
    mutation: values.mutation,
    allMutations: values.mutations === true,
  });
}

function cluster(): Promise<boolean> {
  forbid('is an option of the storage simulator', 'minutes', 'lines');
  if (values.mutation || values.mutations)
    forbid('cannot be combined with planted bugs', 'fault', 'kubernetes-version');
  const given = values['kubernetes-version'];
  const version = given === undefined ? undefined : parseKubernetesVersion(given);
  const options = { ...campaign(), version, fault: values.fault, steps: integer('steps', 1, 10_000) };
  if (values.mutations) return findPlantedBugs(options, clusterMutations);
  if (values.mutation === undefined) return runClusterSeeds(options);
  const mutation = clusterMutations.find(({ name }) => name === values.mutation);
  if (mutation) return findPlantedBugs(options, [{ ...mutation, seed: integer('seed', 0) ?? mutation.seed }]);
  return refuse(
    `there is no mutation ${values.mutation}; there are ${clusterMutations.map(({ name }) => name).join(', ')}`,
  );
}

if (values.help) {
  process.stdout.write(`${USAGE}\n`);
  process.exit(0);
}
const simulate = new Map(Object.entries({ storage, cluster })).get(positionals.join(' ')) ?? refuse(USAGE);
try {
  process.exitCode = (await simulate()) ? 0 : 1;
} catch (error) {
  if (error instanceof UnknownMutationError || error instanceof ReleaseChoiceError) refuse(error.message);
  throw error;
}
