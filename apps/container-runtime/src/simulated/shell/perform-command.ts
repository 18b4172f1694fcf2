import type { Milliseconds, Timers } from '@orrery/runtime';
import { type Outcome, type Role, runCommand } from './run-command.ts';
import type { ShellStep, ShellWorld, Stream } from './shell-world.ts';

export interface CommandIo {
  readonly input: AsyncIterable<Uint8Array> | undefined;
  write(to: Stream, bytes: Uint8Array): Promise<void>;
  readonly timers: Timers;
  /** Kills the command. */
  readonly until: AbortSignal;
  /** For how long it has run already: sleeps within that time are skipped. */
  readonly elapsed?: Milliseconds;
  /** Called before each step that takes time, hence once the skipped sleeps are over. */
  caughtUp?(): void;
  /** Lets happen what others had done by this time since its start. */
  readonly skippedTo?: ((time: Milliseconds) => Promise<void>) | undefined;
}

/** A loop that has run for days would take long to catch up. */
const skippedSleepsMax = 1_000;

/** Carries out the steps of a command. Resolves with `undefined` where it was killed. */
export async function performCommand(
  argv: readonly string[],
  world: ShellWorld,
  role: Role,
  io: CommandIo,
): Promise<Outcome | undefined> {
  const steps = runCommand(argv, world, role);
  let { elapsed = 0 } = io;
  let skippedSleeps = 0;
  while (!io.until.aborted) {
    const next = await steps.next();
    if (io.until.aborted) break;
    if (next.done) return next.value;
    const step = next.value;
    // Catching up would send a burst of real requests.
    if (step.do === 'await') elapsed = 0;
    if (elapsed > 0 && step.do === 'sleep' && step.duration !== 'forever' && skippedSleeps++ < skippedSleepsMax) {
      elapsed -= step.duration;
      if (elapsed < 0) await performStep({ ...step, duration: -elapsed }, io);
      else await io.skippedTo?.((io.elapsed ?? 0) - elapsed);
    } else await performStep(step, io);
  }
  return undefined;
}

async function performStep(step: ShellStep, { input, write, timers, caughtUp, ...io }: CommandIo): Promise<void> {
  const until = step.do === 'sleep' && step.until ? AbortSignal.any([io.until, step.until]) : io.until;
  if (step.do !== 'print' && io.skippedTo) await io.skippedTo(Number.POSITIVE_INFINITY);
  if (step.do !== 'print') caughtUp?.();
  if (until.aborted) return;
  if (step.do === 'echoInput') for await (const chunk of input ?? []) await write('stdout', chunk);
  else if (step.do === 'print') await (step.bytes.length > 0 ? write(step.to, step.bytes) : undefined);
  else if (step.do === 'await') await step.work({ input, until });
  else if (step.duration === 'forever') await aborted(until);
  else await timers.sleep(step.duration, until).catch(() => {});
}

export function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener('abort', () => resolve(), { once: true });
  });
}
