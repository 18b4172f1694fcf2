import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { ExploreReport } from '@orrery/explore';
import type { Benchmark } from './report/figure.ts';

const root = join(import.meta.dirname, '../..');
const operators = join(root, 'test/explore/operators');

export const explore: Benchmark = {
  name: 'explore',
  about: 'trials of a small controller-runtime operator on two nodes, one at a time; needs go',
  async run({ folder }) {
    const binary = join(folder, 'notes');
    execFileSync('go', ['-C', operators, 'build', '-buildvcs=false', '-o', binary]);
    const manifests = ['crd.yaml', 'note.yaml'].flatMap((file) => ['--manifests', join(operators, file)]);
    const args = ['explore', ...manifests, '--jobs', '1', '--requeue-wait', '1s', '--json', '--', binary, 'pod-once'];
    const output = execFileSync(process.execPath, [join(root, 'apps/orrery/bin/orrery.js'), ...args], { cwd: folder });
    const { trials } = JSON.parse(output.toString()) as ExploreReport;
    const times = trials.flatMap(({ name, seconds }) => (name.startsWith('calm') ? [] : seconds)).sort((a, b) => a - b);
    const note = `median of ${times.length}; the slowest ${times.at(-1)?.toFixed(1)} s`;
    return [{ name: 'a trial', value: times[times.length >> 1], unit: 's', note }];
  },
};
