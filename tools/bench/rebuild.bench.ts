import { copyFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from './cluster/child-process.ts';
import { OrreryCluster } from './cluster/orrery-cluster.ts';
import type { Benchmark } from './report/figure.ts';
import { median } from './report/statistics.ts';

const project = join(import.meta.dirname, '../../test/explore/operators/quorum');
const sample = { apiVersion: 'example.com/v1', kind: 'Quorum', metadata: { name: 'db' }, spec: { members: 1 } };
const rebuilds = ['second', 'first', 'second', 'first', 'second'];

export const rebuild: Benchmark = {
  name: 'rebuild',
  about: 'from a rebuilt operator to its reconciled sample; needs go, etcd, kubectl and user namespaces',
  async run({ folder }) {
    const path = (name: string) => join(folder, name);
    const kubectl = (...args: string[]) => runProgram('kubectl', ['--kubeconfig', path('data/kubeconfig'), ...args]);
    const untilStatus = (field: string, value: string) =>
      kubectl('wait', 'quorum/db', `--for=jsonpath={.status.${field}}=${value}`, '--timeout=60s');
    for (const build of new Set(rebuilds)) {
      const flags = ['-buildvcs=false', `-ldflags=-X main.build=${build}`];
      await runProgram('go', ['-C', project, 'build', ...flags, '-o', path(build)]);
    }
    copyFileSync(path('first'), path('manager'));
    writeFileSync(path('sample.json'), JSON.stringify(sample));

    const mappings = [`--run=example.com/quorum="${path('manager')}"`, '--run=example.com/etcd=etcd'];
    await using _ = await OrreryCluster.up(path('data'), ['--bus=memory', '--run-mode=namespaces', ...mappings]);
    await kubectl('apply', '-f', join(project, 'config/cert-manager-crds.yaml'));
    await kubectl('apply', '-k', join(project, 'config/default'));
    await kubectl('rollout', 'status', '-n', 'quorum-system', 'deployment/manager', '--timeout=60s');
    await kubectl('create', '-f', path('sample.json'));
    await untilStatus('health', 'healthy');

    const times: number[] = [];
    for (const build of rebuilds) {
      copyFileSync(path(build), path('next'));
      const begun = performance.now();
      renameSync(path('next'), path('manager'));
      await untilStatus('build', build);
      times.push((performance.now() - begun) / 1000);
    }
    times.sort((a, b) => a - b);
    const note = `with leader election; median of ${times.length}, the slowest ${times.at(-1)?.toFixed(1)} s`;
    return [{ name: 'rebuilt binary to reconciled sample', value: median(times), unit: 's', note }];
  },
};
