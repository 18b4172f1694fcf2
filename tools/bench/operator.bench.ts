import { copyFileSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { checkout, UserProject } from '../pack/user-project.ts';
import { onPath } from '../setup/on-path.mjs';
import { runProgram } from './cluster/child-process.ts';
import { measureOperator, type OperatorCost } from './operator/measure-operator.ts';
import type { Bench, Benchmark, Figure } from './report/figure.ts';

const scale = Number(process.env.ORRERY_BENCH_SCALE ?? 1);
const objects = Math.ceil(10_000 * scale);
const unrelatedMegabytes = Math.ceil(300 * scale);

const measures: readonly (readonly [keyof OperatorCost, title: string, unit: string])[] = [
  ['seconds', `reconcile ${objects} objects`, 's'],
  ['requests', 'requests', ''],
  ['cpuSeconds', 'CPU time', 's'],
  ['megabytes', 'memory', 'MB'],
  ['failoverSeconds', 'failover', 's'],
];

export const operatorBenchmark: Benchmark = {
  name: 'operator',
  about: `one operator with our SDK and with controller-runtime, on upstream's API server with ${unrelatedMegabytes} MB of unrelated Secrets`,
  run: compare,
};

async function compare({ folder, progress }: Bench): Promise<Figure[]> {
  const missing = ['etcd', 'kube-apiserver', 'go'].filter((program) => !onPath(program));
  if (missing.length > 0)
    return [{ name: 'operator', value: undefined, unit: 's', note: `not on PATH: ${missing.join(', ')}` }];
  const { ours, theirs } = await buildOperators(folder);
  const manifests = JSON.parse(await runProgram(process.execPath, [...ours.slice(1), 'manifests']));
  const measure = async (name: string, command: readonly string[], isCrowded: boolean) => {
    const run = {
      command,
      manifests,
      objects,
      unrelatedMegabytes: isCrowded ? unrelatedMegabytes : 0,
      failsOver: isCrowded,
    };
    const cost = await measureOperator(mkdtempSync(join(folder, 'plane-')), run);
    progress(`${name}: ${JSON.stringify(cost)}`);
    return cost;
  };
  const own = await measure('Orrery', ours, true);
  const other = await measure('controller-runtime', theirs, true);
  const alone = await measure('Orrery without the Secrets', ours, false);
  return [
    ...measures.flatMap(([field, name, unit]): Figure[] => [
      { name, value: own[field], unit, note: `controller-runtime: ${other[field]?.toFixed(1)}` },
      { name: `${name}, against controller-runtime`, value: Number(own[field]) / Number(other[field]), unit: '×' },
    ]),
    { name: 'memory without the unrelated Secrets', value: alone.megabytes, unit: 'MB' },
  ];
}

/** Ours runs on the installed package. */
async function buildOperators(folder: string): Promise<Record<'ours' | 'theirs', string[]>> {
  const sources = join(import.meta.dirname, 'operator');
  const project = new UserProject(join(folder, 'project'));
  await project.installOrrery();
  const [script, binary] = [join(project.folder, 'operator.mjs'), join(folder, 'token-operator')];
  copyFileSync(join(sources, 'token-operator.mjs'), script);
  const module = join(checkout, 'test/explore/operators');
  await runProgram('go', ['-C', module, 'build', '-buildvcs=false', '-o', binary, join(sources, 'token_operator.go')]);
  return { ours: [process.execPath, script], theirs: [binary] };
}
