import { join } from 'node:path';
import { runProgram } from './cluster/child-process.ts';
import { modes } from './cluster/modes.ts';
import type { Benchmark } from './report/figure.ts';

/** Runs `services/measure.ts` in a network of its own, where rules and load touch nothing else. */
function inOwnNetwork(name: string, about: string, ...args: string[]): Benchmark {
  return {
    name,
    about,
    async run({ folder }) {
      const obstacle = modes().find(({ options }) => options.includes('runc'))?.obstacle;
      if (obstacle) return [{ name: about, value: undefined, unit: '', note: obstacle }];
      const program = [process.execPath, ...process.execArgv, join(import.meta.dirname, 'services/measure.ts')];
      return JSON.parse(await runProgram('unshare', ['--net', ...program, join(folder, name), ...args]));
    },
  };
}

export const serviceBenchmarks: readonly Benchmark[] = [
  inOwnNetwork('services-names', 'answers of the name server, beside CoreDNS', 'names'),
  inOwnNetwork('services-requests', "requests through a cluster IP, beside upstream's kube-proxy", 'requests'),
  ...['100', '1000', '10000'].map((count) =>
    inOwnNetwork(
      `services-rules-${count}`,
      `rule updates with ${count} services, beside upstream's kube-proxy`,
      'rules',
      count,
    ),
  ),
];
