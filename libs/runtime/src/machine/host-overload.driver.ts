import { cpus, loadavg } from 'node:os';

/** Runnable tasks for each CPU, over the last minute. From there on, healthy processes miss their deadlines. */
const loadPerCpuMax = 5;

/** Says so while the host is too busy for response times to mean anything. The load average is the whole host's, also in a container, and so are the CPUs. */
export function hostOverload(): string | undefined {
  const [[load = 0], count] = [loadavg(), cpus().length];
  if (count === 0 || load < loadPerCpuMax * count) return undefined;
  return `a load average of ${Math.round(load)} on ${count} ${count === 1 ? 'CPU' : 'CPUs'}`;
}
