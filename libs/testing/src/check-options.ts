import { type Milliseconds, parseDuration } from '@orrery/runtime';
import type { TestClusterOptions } from './test-cluster-options.ts';

const known = Object.keys({
  seed: true,
  time: true,
  bus: true,
  nodes: true,
  storageReplicas: true,
  storage: true,
  apiServers: true,
  services: true,
  moreServices: true,
  volumeProvisioner: true,
  controllers: true,
  patience: true,
  settings: true,
  https: true,
  disks: true,
} satisfies Record<keyof TestClusterOptions, true>);

/** The compiler sees a misspelt option; plain JavaScript would get another cluster than it asked for. */
export function checkOptions(options: TestClusterOptions): void {
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown !== undefined) throw new TypeError(`startCluster has no option "${unknown}"; it has ${known.join(', ')}`);
  if (options.patience !== undefined) durationOf('patience', options.patience);
  const { nodes = 1 } = options;
  if (!Number.isInteger(nodes) || nodes < 0)
    throw new TypeError(`nodes is how many simulated nodes there are, 0 or more, not ${JSON.stringify(nodes)}`);
}

/** The value of an option that is a duration such as `30s`, or milliseconds. */
export function durationOf(option: string, value: string | Milliseconds): Milliseconds {
  const duration = typeof value === 'string' ? parseDuration(value) : value;
  if (typeof duration === 'number' && duration >= 0) return duration;
  throw new TypeError(`${option} is a duration such as "30s", not ${JSON.stringify(value)}`);
}
