import type { ProcessExit, RunOptions, RunResult } from './processes.ts';

/** Where a stream of a program at the helper goes; `stream`: to the process that asked, over a socket. */
export type HelperTarget = 'ignore' | 'inherit' | 'stream' | { readonly file: string };

/** What a process asks its helper. Answers carry the same id. */
export type HelperRequest =
  | {
      readonly kind: 'run';
      readonly id: number;
      readonly command: string;
      readonly args: readonly string[];
      readonly options: Omit<RunOptions, 'signal'>;
    }
  | {
      readonly kind: 'spawn';
      readonly id: number;
      readonly command: string;
      readonly args: readonly string[];
      readonly cwd: string | undefined;
      readonly env: Readonly<Record<string, string>> | undefined;
      readonly detached: boolean;
      /** Standard input, output and errors. */
      readonly stdio: readonly [HelperTarget, HelperTarget, HelperTarget];
    }
  | { readonly kind: 'kill'; readonly id: number; readonly signal: NodeJS.Signals };

/** A program that runs is `started`, and later, for `run`, `ran`, for `spawn`, `exited`; one that could not be started is `refused`. */
export type HelperAnswer =
  | { readonly kind: 'ran'; readonly id: number; readonly result: RunResult }
  | { readonly kind: 'started'; readonly id: number; readonly pid: number }
  | { readonly kind: 'exited'; readonly id: number; readonly exit: ProcessExit }
  | { readonly kind: 'refused'; readonly id: number; readonly notFound: boolean; readonly message: string };
