import { TestMachine } from '../../../test/support/test-machine.ts';
import { runProgram } from './child-process.ts';

/** Every process and mount of the cluster ends with the command. The shell reaps orphans. */
const contained = ['unshare', '--pid', '--kill-child', '--mount-proc', 'sh', '-c', '"$@" & wait $!', 'sh'];

/** Runs a script in namespaces without a way out, and returns the JSON that it prints. Needs root. */
export async function runContained<Result>(script: string, ...args: string[]): Promise<Result> {
  const machine = new TestMachine();
  await machine.start();
  try {
    const [program = '', ...rest] = machine.inside([...contained, process.execPath, script, ...args]);
    return JSON.parse(await runProgram(program, rest, { env: machine.environment }));
  } finally {
    await machine.remove();
  }
}
