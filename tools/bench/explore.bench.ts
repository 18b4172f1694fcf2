import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { ExploreReport } from '@orrery/explore';
import type { Benchmark } from './report/figure.ts';
import { standingTargets } from './report/standing-targets.ts';
import { median } from './report/statistics.ts';

const root = join(import.meta.dirname, '../..');
const operators = join(root, 'test/explore/operators');

export const explore: Benchmark = {
  name: 'explore',
  about: 'controller-runtime operators on two nodes: trials of a small one, and the core plan of a large one; needs go',
  async run({ folder }) {
    const binary = join(folder, 'notes');
    execFileSync('go', ['-C', operators, 'build', '-buildvcs=false', '-o', binary]);
    const manifests = ['crd.yaml', 'note.yaml'].flatMap((file) => ['--manifests', join(operators, file)]);
    const explore = (...args: string[]): ExploreReport => {
      const command = [join(root, 'apps/orrery/bin/orrery.js'), 'explore', ...manifests, '--json', ...args];
      return JSON.parse(execFileSync(process.execPath, command, { cwd: folder }).toString());
    };
    const { core } = explore('--require-core', '--budget', '15m', '--', binary, 'many-writes');
    const { trials } = explore('--jobs', '1', '--requeue-wait', '1s', '--', binary, 'pod-once');
    const times = trials.flatMap(({ name, seconds }) => (name.startsWith('calm') ? [] : seconds)).sort((a, b) => a - b);
    const note = `median of ${times.length}; the slowest ${times.at(-1)?.toFixed(1)} s`;
    return [
      { name: 'a trial', value: median(times), unit: 's', note },
      { ...standingTargets.explorePlan, value: core?.seconds && core.seconds / 60, note: `${core?.planned} trials` },
    ];
  },
};
