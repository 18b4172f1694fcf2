import { NotUnderstood } from './shell-world.ts';

/** Work between two sleeps, in bytes expanded or printed; a command counts as `commandCost`. A script that needs more is not understood. */
const workMax = 4 * 1024 * 1024;
export const commandCost = 200;

/** What one command, with all its scripts and subshells, has relied on so far. It decides whether the exit code can be believed. */
export class ScriptRun {
  /** What the scripts name, reached or not: only simulated programs, also utilities that always exit, or programs that may be servers. */
  names: 'simulated' | 'utilities' | 'unknown' = 'simulated';
  /** A program that may be a server was started. */
  ranUnknown = false;
  /** A command was put into the background. */
  hasJobs = false;
  /** A condition has decided what runs. */
  branched = false;
  /** How often a result was assumed. */
  guesses = 0;
  sleeps = 0;
  /** The last exit code other than 0 that a rule prescribed. */
  ruledFailure: number | undefined;
  /** The exit code of the last command that connected to a local pod. */
  realStatus: number | undefined;
  private work = 0;

  /** `isLiteral`: files and hosts that are not simulated count as absent, as a person at `kubectl exec` expects. */
  constructor(readonly isLiteral: boolean) {}

  name(kind: 'utilities' | 'unknown'): void {
    if (this.names !== 'unknown') this.names = kind;
  }

  spend(work: number): void {
    this.work += work;
    if (this.work > workMax) throw new NotUnderstood('too much work without a sleep');
  }

  slept(): void {
    this.sleeps++;
    this.work = 0;
  }

  /** The result depends on something outside the simulation. */
  needs(what: string): void {
    if (!this.isLiteral) throw new NotUnderstood(what);
  }
}
