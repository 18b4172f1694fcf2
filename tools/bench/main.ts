/**
 * Measures how fast the product is, as a user meets it, and prints a table in Markdown. Nothing outlives it.
 *
 *   npm run bench [--] [--profile] [name …]        all without a name; `api` stands for all whose names begin with `api-`
 *   npm run bench -- --against CHECKOUT [--pairs N] [name …]        compares CPU time with another build
 */

import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { cpus, loadavg, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { inspect, parseArgs } from 'node:util';
import { apiCreates } from './api-creates.bench.ts';
import { apiMemory } from './api-memory.bench.ts';
import { apiReads } from './api-reads.bench.ts';
import { apiWatches } from './api-watches.bench.ts';
import { stopAllPrograms } from './cluster/child-process.ts';
import { stopAllClusters } from './cluster/orrery-cluster.ts';
import { coldStart } from './cold-start.bench.ts';
import { controlBenchmarks } from './control.bench.ts';
import { cpuBenchmarks } from './cpu.bench.ts';
import { dashboard } from './dashboard.bench.ts';
import { database } from './database.bench.ts';
import { dockerDriver } from './docker-driver.bench.ts';
import { explore } from './explore.bench.ts';
import { historyCost, historyLookups, historyProblems } from './history.bench.ts';
import { hosts } from './hosts.bench.ts';
import { idleMemory } from './idle-memory.bench.ts';
import { ingress } from './ingress.bench.ts';
import { kwokBenchmarks } from './kwok.bench.ts';
import { largeState } from './large-state.bench.ts';
import { logCollector } from './log-collector.bench.ts';
import { nodeFull, nodeLatency, nodeSimulated } from './node.bench.ts';
import { observabilityCost } from './observability.bench.ts';
import { operatorBenchmark } from './operator.bench.ts';
import { podLatency } from './pod-latency.bench.ts';
import { processModes } from './process-modes.bench.ts';
import { realPods } from './real-pods.bench.ts';
import { rebuild } from './rebuild.bench.ts';
import type { Benchmark } from './report/figure.ts';
import { markdownTable, plainTable, type Result } from './report/tables.ts';
import { requestCost } from './request-cost.bench.ts';
import { sequentialRequests } from './requests.bench.ts';
import { largestCluster, podMemory, virtualTime } from './scale.bench.ts';
import { scheduling } from './scheduling.bench.ts';
import { seededChartBenchmarks } from './seeded-chart.bench.ts';
import { separateServices } from './separate.bench.ts';
import { serviceBenchmarks } from './services.bench.ts';
import { slo } from './slo.bench.ts';
import { storageSpeed } from './storage.bench.ts';
import { streams } from './streams.bench.ts';
import { takeover } from './takeover.bench.ts';
import { testCluster } from './test-cluster.bench.ts';
import { throughput } from './throughput.bench.ts';
import { unmeasured } from './unmeasured.bench.ts';
import { crowdedMemory, workloads } from './workloads.bench.ts';

const benchmarks: readonly Benchmark[] = [
  ...cpuBenchmarks,
  coldStart,
  dockerDriver,
  testCluster,
  idleMemory,
  sequentialRequests,
  podLatency,
  throughput,
  processModes,
  separateServices,
  slo,
  ...kwokBenchmarks,
  largeState,
  streams,
  operatorBenchmark,
  workloads,
  crowdedMemory,
  podMemory,
  largestCluster,
  virtualTime,
  ...controlBenchmarks,
  explore,
  rebuild,
  realPods,
  database,
  ...seededChartBenchmarks,
  nodeLatency,
  nodeFull,
  nodeSimulated,
  scheduling,
  takeover,
  apiReads,
  apiCreates,
  apiWatches,
  apiMemory,
  requestCost,
  storageSpeed,
  historyLookups,
  historyProblems,
  historyCost,
  observabilityCost,
  ingress,
  hosts,
  dashboard,
  logCollector,
  ...serviceBenchmarks,
  unmeasured,
];

const { values, positionals: names } = parseArgs({
  options: { profile: { type: 'boolean' }, against: { type: 'string' }, pairs: { type: 'string', default: '5' } },
  allowPositionals: true,
});
const profile = values.profile === true;
const against = values.against && resolve(values.against);
const pairs = Number(values.pairs);
if (!Number.isInteger(pairs) || pairs < 1) refuse(`--pairs must be a positive integer, not ${values.pairs}`);
if (against && !existsSync(join(against, 'apps/orrery/dist'))) refuse(`${against} is not a built checkout`);
const comparable = ['cpu', 'kwok', processModes.name, separateServices.name, slo.name, largeState.name, streams.name];
if (against && names.some((name) => !comparable.some((start) => name.startsWith(start))))
  refuse(`only these benchmarks take --against: ${comparable.join(', ')}`);
if (against && names.length === 0) names.push('cpu');
const say = (line: string): void => void process.stdout.write(`${line}\n`);

function refuse(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(2);
}

function chosen(names: readonly string[]): readonly Benchmark[] {
  const isMeant = (name: string, benchmark: Benchmark): boolean => `${benchmark.name}-`.startsWith(`${name}-`);
  const unknown = names.filter((name) => !benchmarks.some((benchmark) => isMeant(name, benchmark)));
  if (unknown.length > 0) {
    const list = benchmarks.map(({ name, about }) => `  ${name.padEnd(23)}${about}`).join('\n');
    refuse(`there is no benchmark ${unknown.join(', ')}; there are\n${list}`);
  }
  return names.length === 0
    ? benchmarks
    : benchmarks.filter((benchmark) => names.some((name) => isMeant(name, benchmark)));
}

async function measure(benchmark: Benchmark): Promise<Result> {
  say(`\n${benchmark.name}: ${benchmark.about} (load average before: ${loadavg()[0]?.toFixed(2)})`);
  const folder = mkdtempSync(join(tmpdir(), 'orrery-bench-'));
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  process.once('exit', remove);
  try {
    const figures = await benchmark.run({ folder, profile, against, pairs, progress: (line) => say(`  ${line}`) });
    return { benchmark: benchmark.name, figures };
  } finally {
    remove();
    process.off('exit', remove);
  }
}

for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(
    signal,
    () =>
      void stopAllPrograms()
        .then(stopAllClusters)
        .finally(() => process.exit(130)),
  );
}
const results: Result[] = [];
let failures = 0;
for (const benchmark of chosen(names)) {
  try {
    const result = await measure(benchmark);
    results.push(result);
    say(`\n${plainTable([result])}`);
  } catch (error) {
    failures++;
    say(`  failed: ${inspect(error)}`);
  }
}
const [processor] = cpus();
say(`\n${cpus().length} × ${processor?.model.trim()}, Node ${process.versions.node}\n\n${markdownTable(results)}`);
process.exit(failures === 0 ? 0 : 1);
