import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { TestMachine } from '../../../test/support/test-machine.ts';
import { runProgram } from '../cluster/child-process.ts';
import type { Inputs, sides } from './sides.ts';

/** Every process and mount of the cluster ends with the command. The shell reaps orphans. */
const contained = ['unshare', '--pid', '--kill-child', '--mount-proc', 'sh', '-c', '"$@" & wait $!', 'sh'];

/** Runs a side in a new directory below `parent`, in namespaces without a way out. Needs root. */
export async function measureSide<Side extends keyof typeof sides>(
  side: Side,
  parent: string,
  inputs: Inputs,
): Promise<Awaited<ReturnType<(typeof sides)[Side]>>> {
  const folder = mkdtempSync(join(parent, `${side}-`));
  const machine = new TestMachine();
  await machine.start();
  try {
    const script = [process.execPath, join(import.meta.dirname, 'measure.ts'), side, folder, JSON.stringify(inputs)];
    const [program = '', ...args] = machine.inside([...contained, ...script]);
    return JSON.parse(await runProgram(program, args, { env: machine.environment }));
  } finally {
    await machine.remove();
    rmSync(folder, { recursive: true, force: true });
  }
}
