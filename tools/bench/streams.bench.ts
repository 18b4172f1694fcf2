import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { runContained } from './cluster/run-contained.ts';
import { besideUpstream } from './compare/beside-upstream.ts';
import type { Benchmark } from './report/figure.ts';
import { type Operation, operations } from './streams/operations.ts';

type Seconds = Record<Operation, number>;

const measures = Object.keys(operations).map((title) => ({
  title,
  unit: 'ms',
  of: (seconds: Seconds) => seconds[title as Operation] * 1000,
}));

export const streams: Benchmark = {
  name: 'streams',
  about: "logs, exec, cp, port-forward and images with real containers, beside upstream's kubelet with containerd",
  run: (bench) => besideUpstream({ name: 'node', measures, run, needs: ['kubelet', 'containerd', 'kubectl'] }, bench),
};

function run(folder: string, build: string | undefined): Promise<Seconds> {
  const script = join(import.meta.dirname, 'streams/measure.ts');
  return runContained<Seconds>(script, folder, build ?? '').finally(() => rmSync(folder, { recursive: true }));
}
