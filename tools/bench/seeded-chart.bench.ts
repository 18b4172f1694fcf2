import { existsSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { findProgram } from '@orrery/runtime';
import type { Bench, Benchmark, Figure } from './report/figure.ts';
import { standingTargets } from './report/standing-targets.ts';
import { median } from './report/statistics.ts';
import { measureSide } from './seeded-chart/measure-side.ts';
import { redisImage, redisImagePrograms } from './seeded-chart/redis-image.ts';
import type { Seconds } from './seeded-chart/sides.ts';
import { hostPrograms } from './upstream/upstream-host.ts';

const { chartFromFile, chartReset } = standingTargets;
const controlPlane = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];

export const seededChartBenchmarks: readonly Benchmark[] = [
  {
    name: 'seeded-chart-tuned',
    about: 'redis-ha from a snapshot file and after a restore, beside installing and seeding it on upstream',
    run: (bench) => compare(bench, ['values.yaml', 'short-delays.yaml']),
  },
  {
    name: 'seeded-chart-defaults',
    about: "the same with the chart's own delays",
    run: (bench) => compare(bench, ['values.yaml']),
  },
];

async function compare({ folder, pairs, progress }: Bench, valueFiles: readonly string[]): Promise<Figure[]> {
  const chartFolder = process.env.ORRERY_BENCH_CHART ?? '';
  const missing = missingNeeds(chartFolder);
  if (missing.length > 0)
    return [chartFromFile, chartReset].map((one) => ({
      ...one,
      value: undefined,
      note: `needs ${missing.join(', ')}`,
    }));
  const values = valueFiles.map((name) => join(import.meta.dirname, 'seeded-chart', name));
  const chart = { folder: resolve(chartFolder), values };
  const inputs = { chart, image: join(folder, 'redis.tar'), file: join(folder, 'seeded.snapshot') };
  writeFileSync(inputs.image, await redisImage());
  progress('installing and seeding the chart on Orrery, for the file');
  const installSeconds = await measureSide('exportFile', folder, inputs);
  const rounds: Record<'fromFile' | 'upstream', Seconds[]> = { fromFile: [], upstream: [] };
  for (let pair = 0; pair < pairs; pair++)
    for (const side of ['fromFile', 'upstream'] as const) {
      const seconds = await measureSide(side, folder, inputs);
      rounds[side].push(seconds);
      progress(`${side}: start ${seconds.start.toFixed(1)} s, reset ${seconds.reset.toFixed(1)} s`);
    }
  const ratio = (step: keyof Seconds) => {
    const ours = median(rounds.fromFile.map((seconds) => seconds[step]));
    const theirs = median(rounds.upstream.map((seconds) => seconds[step]));
    return { value: ours / theirs, note: `${ours.toFixed(1)} against ${theirs.toFixed(1)} s` };
  };
  return [
    { ...chartFromFile, ...ratio('start') },
    { ...chartReset, ...ratio('reset') },
    { name: 'installing and seeding that chart on Orrery, once', value: installSeconds, unit: 's' },
  ];
}

function missingNeeds(chartFolder: string): string[] {
  const hasChart = chartFolder !== '' && existsSync(join(chartFolder, 'Chart.yaml'));
  return [
    ...(hasChart ? [] : ['the directory of the chart redis-ha in ORRERY_BENCH_CHART']),
    ...(process.getuid?.() === 0 ? [] : ['root']),
    ...['helm', ...redisImagePrograms, ...controlPlane, ...hostPrograms].filter((program) => !findProgram(program)),
  ];
}
