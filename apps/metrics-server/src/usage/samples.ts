import { containerKey, nodeKey, type Usage } from '@orrery/api/metrics';
import type { Milliseconds } from '@orrery/runtime';

/** The counters of a node or container at one look. */
export interface Sample {
  at?: Milliseconds;
  cpuSeconds?: number;
  memoryBytes?: number;
  startedAt?: Milliseconds;
}

const series = /^(node|container)_(\w+)(?:\{([^}\n]*)\})? (\S+)(?: (\d{1,15}))?$/gm;

/** A kubelet's `/metrics/resource` by key. Lines that say something else are passed over. */
export function parseSamples(text: string): Map<string, Sample> {
  const samples = new Map<string, Sample>();
  for (const [, subject, metric, labels = '', digits, at] of text.matchAll(series)) {
    const value = Number(digits);
    if (!(value >= 0 && value <= Number.MAX_SAFE_INTEGER)) continue;
    const { namespace, pod, container } = Object.fromEntries(
      labels.split(',').map((pair) => pair.slice(0, -1).split('="')),
    );
    const key = subject === 'node' ? nodeKey : containerKey(namespace, pod, container);
    const sample = samples.getOrInsert(key, {});
    if (metric === 'cpu_usage_seconds_total' && at) Object.assign(sample, { cpuSeconds: value, at: Number(at) });
    if (metric === 'memory_working_set_bytes') sample.memoryBytes = value;
    if (metric === 'start_time_seconds') sample.startedAt = Math.round(value * 1000);
  }
  return samples;
}

/** A container that has started since the first look is measured from its start. */
export function usagesBetween(
  before: ReadonlyMap<string, Sample>,
  now: ReadonlyMap<string, Sample>,
): Map<string, Usage> {
  const usages = new Map<string, Usage>();
  for (const [key, { at, cpuSeconds, memoryBytes, startedAt }] of now) {
    const last = before.get(key);
    const from = last && last.startedAt === startedAt ? last : { at: startedAt, cpuSeconds: 0 };
    if (at === undefined || cpuSeconds === undefined || memoryBytes === undefined || from.at === undefined) continue;
    const window = at - from.at;
    const spent = cpuSeconds - (from.cpuSeconds ?? 0);
    if (window > 0 && spent >= 0)
      usages.set(key, { at, window, memoryBytes, nanoCores: Math.round((spent * 1e12) / window) });
  }
  return usages;
}
