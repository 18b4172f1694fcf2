import { join } from 'node:path';
import { isLong } from '../../../tools/test/variations.ts';
import { type Outcome, repository, succeeded } from '../../support/orrery-command.ts';
import type { TestMachine } from '../../support/test-machine.ts';

const hook = join(import.meta.dirname, 'crash-at-step.mjs');
const orrery = join(repository, 'apps/orrery/bin/orrery.js');

/** One way to create a cluster. */
export interface Way {
  readonly machine: TestMachine;
  readonly args: readonly string[];
  /** Throws unless the cluster works, and has what it was created from. */
  check(): Promise<unknown>;
  remove(): Promise<unknown>;
  /** With a power cut: the mount point of the disk, and the boot that follows. */
  readonly power?: { readonly disk: string; reboot(): Promise<void> } | undefined;
}

/**
 * Counts the command's steps in a run without a crash. Then crashes it at each of them, or at one that the seed chooses, and repeats it. Returns what went
 * wrong, a line for each step.
 */
export async function failuresAtSteps({ machine, args, check, remove, power }: Way): Promise<string[]> {
  const hooked = (...variables: string[]): Promise<Outcome> =>
    machine.run(['env', ...variables, process.execPath, '--import', hook, orrery, ...args], '', 300_000);
  const stepsOf = ({ stderr }: Outcome) => stderr.match(/^step \d+: .*/gm) ?? [];
  const whole = await hooked();
  succeeded(whole);
  await check();
  await remove();
  const steps = stepsOf(whole).map((_, index) => index + 1);
  const failures = steps.length > 3 ? [] : ['the hook has seen hardly any step'];
  // CI tries the step in the middle, at which most is half done.
  const tried = isLong() ? steps : [Math.ceil(steps.length / 2)];
  for (const at of tried) {
    const crashed = await hooked(`CRASH_AT=${at}`, `CRASH_DISK=${power?.disk ?? ''}`);
    const step = stepsOf(crashed)[at - 1];
    try {
      if (step === undefined) throw new Error(`the command ended before it: ${crashed.stderr}`);
      await power?.reboot();
      succeeded(await machine.run([process.execPath, orrery, ...args], '', 300_000));
      await check();
    } catch (error) {
      failures.push(`${step ?? `step ${at}`}: ${(error as Error).message}`);
    }
    await remove().catch((cause: unknown) => {
      throw new Error([...failures, `${step}: the cluster was not removed: ${cause}`].join('\n'));
    });
  }
  process.stderr.write(`orrery ${args[0]}: ${tried.length} of ${steps.length} steps\n`);
  return failures;
}
