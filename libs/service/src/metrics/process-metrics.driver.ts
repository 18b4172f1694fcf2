import { readdirSync, readFileSync } from 'node:fs';
import { getHeapStatistics } from 'node:v8';
import { orElse } from '@orrery/runtime';
import { kubernetesVersion } from '../version.ts';
import type { MetricsRegistry } from './metrics-registry.ts';

const { buildDate, compiler, gitCommit, gitTreeState, gitVersion, goVersion, major, minor, platform } =
  kubernetesVersion;
const build = {
  major,
  minor,
  git_version: gitVersion,
  git_commit: gitCommit,
  git_tree_state: gitTreeState,
  build_date: buildDate,
  go_version: goVersion,
  compiler,
  platform,
};

/** Its version, and what this process takes, under the names that Prometheus' clients have for it. Services that share a process show the same. */
export function registerProcessMetrics(registry: MetricsRegistry): void {
  registry.computed(
    'gauge',
    {
      name: 'kubernetes_build_info',
      help: "A metric with a constant '1' value labeled by major, minor, git version, git commit, git tree state, build date, Go version, and compiler from which Kubernetes was built, and platform on which it is running.",
      labels: Object.keys(build),
    },
    () => [[Object.values(build), 1]],
  );
  registry.computed(
    'counter',
    { name: 'process_cpu_seconds_total', help: 'Total user and system CPU time spent in seconds.' },
    () => {
      const { user, system } = process.cpuUsage();
      return [[[], (user + system) / 1e6]];
    },
  );
  registry.computed('gauge', { name: 'process_resident_memory_bytes', help: 'Resident memory size in bytes.' }, () => [
    [[], process.memoryUsage.rss()],
  ]);
  registry.computed(
    'gauge',
    { name: 'process_start_time_seconds', help: 'Start time of the process since unix epoch in seconds.' },
    () => [[[], performance.timeOrigin / 1_000]],
  );
  registry.computed('gauge', { name: 'process_open_fds', help: 'Number of open file descriptors.' }, () =>
    fromProc(() => readdirSync('/proc/self/fd').length),
  );
  registry.computed('gauge', { name: 'process_max_fds', help: 'Limit of open file descriptors.' }, () =>
    fromProc(() => Number(/^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1] ?? Infinity)),
  );
  registry.computed('gauge', { name: 'nodejs_heap_size_used_bytes', help: 'Used size of the V8 heap.' }, () => [
    [[], getHeapStatistics().used_heap_size],
  ]);
}

/** Only Linux tells. */
function fromProc(read: () => number): [labels: [], value: number][] {
  return orElse(() => [[[], read()]], []);
}
