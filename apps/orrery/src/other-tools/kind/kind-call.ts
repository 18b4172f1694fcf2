import type { RunChoice } from '../../data-directory/run-choice-file.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import type { KindArguments } from './kind-arguments.ts';
import type { ScriptFlags } from './kind-flags.ts';

/** One use of the `kind` executable. */
export interface KindCall extends KindArguments {
  /** From `--name` or `KIND_CLUSTER_NAME`; default `kind`. */
  readonly name: string;
  /** What `orrery kind` was given. */
  readonly script: { readonly flags: ScriptFlags; readonly runChoice: () => RunChoice };
  /** With kind's streams: only `print` writes to standard output, and the results of Orrery's commands are dropped. */
  readonly terminal: Terminal;
}

/** Printed after `ERROR: `, with exit code 1. Where kind has the same error, the message is kind's. */
export class KindError extends Error {
  override readonly name = 'KindError';
}
