import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { succeeded } from '../../../../test/support/orrery-command.ts';
import { TestMachine } from '../../../../test/support/test-machine.ts';
import type { Scenario } from '../scenarios/scenarios.ts';
import type { Observations } from './run-stages.ts';

const batchMaxMs = 25 * 60_000;
/** Every process and mount of the cluster ends with the command. The shell reaps orphans. */
const contained = ['unshare', '--pid', '--kill-child', '--mount-proc', 'sh', '-c', '"$@" & wait $!', 'sh'];

/** In real time, on a new cluster in namespaces without a way out. Needs root. */
export async function runWithContainers(
  side: 'upstream' | 'real',
  scenarios: readonly Scenario[],
): Promise<Observations> {
  const machine = new TestMachine();
  await machine.start();
  try {
    writeFileSync(join(machine.folder, 'scenarios.json'), JSON.stringify(scenarios));
    const command = [process.execPath, join(import.meta.dirname, 'on-machine.ts'), side, machine.folder];
    succeeded(await machine.run([...contained, ...command], '', batchMaxMs));
    return JSON.parse(readFileSync(join(machine.folder, 'observations.json'), 'utf8'));
  } finally {
    await machine.remove();
  }
}
