import type { Milliseconds } from '@orrery/runtime';
import type { PodNetworkView } from '../pod-network-view.ts';
import type { Process } from './process.ts';
import type { Termination } from './termination.ts';

/** What a simulated command sees of its container. */
export interface ShellWorld {
  readonly env: Readonly<Record<string, string>>;
  readonly hostname: string;
  /** Absolute. */
  readonly workingDir: string;
  readonly files: ShellFiles;
  readonly network: PodNetworkView;
  now(): Milliseconds;
  /** Called where the command's result rests on something that was not done. `gap` is a clause: `"kubectl" was not run`. */
  noteGap?(gap: string): void;
  /** Called where it rests on what another pod's program would have done. */
  noteAssumption?(assumption: string): void;
  /** Only for the container's own command. */
  readonly termination?: Termination;
  /** The result that a rule prescribes for a command, if any. */
  respond(argv: readonly string[]): CommandResponse | undefined;
  /** Only where the image is mapped. The exit code then always counts, and `NotUnderstood` reaches the caller. */
  readonly local?: LocalBinary;
}

/** The one program that really runs. */
export interface LocalBinary {
  /** `undefined` for any other program. */
  run(argv: readonly string[], caller: Process): Steps | undefined;
  /** This program succeeds without running. */
  skip(program: string): void;
  /** A command was put into the background. */
  defer(job: Steps): Steps;
}

export interface CommandResponse {
  readonly stdout?: string;
  readonly stderr?: string;
  readonly exitCode?: number;
}

/**
 * Why a path has no file. `missing`: it certainly has none. `image`: only the image could have one. `shared`: other pods could
 * write one. `unknown`: a program that is not simulated may have written one.
 */
export type Absence = 'missing' | 'image' | 'shared' | 'unknown';

/** Paths are absolute and normalized. */
export interface ShellFiles {
  read(path: string): Promise<Uint8Array | undefined>;
  /** Names in a directory; `undefined` where there is no such directory. */
  list(path: string): Promise<readonly string[] | undefined>;
  absence(path: string): Absence;
  /** False where the path is on a read-only mount. Throws `NotUnderstood` past the limits on files. */
  write(path: string, content: Uint8Array): Promise<boolean>;
  isReadOnly(path: string): boolean;
  /** Whether the mode of an existing file keeps the container's user from this. */
  denies?(access: 'read' | 'execute', path: string): boolean;
  makeDirectory(path: string): Promise<void>;
  remove(path: string): Promise<void>;
  /** A program whose effects are not simulated has written `path`; without it, any file that it could. */
  markUnknownWrites(path?: string): void;
}

/** One thing that a command does. `forever` ends only with the container. */
export type ShellStep =
  /** `madeUp`: a placeholder, good for a log but not for a script's decisions. */
  | { readonly do: 'print'; readonly to: Stream; readonly bytes: Uint8Array; readonly madeUp?: boolean }
  | { readonly do: 'sleep'; readonly duration: Milliseconds | 'forever'; readonly until?: AbortSignal | undefined }
  /** Real I/O, with a pod that runs a local binary. */
  | { readonly do: 'await'; work(io: AwaitedIo): Promise<void> }
  /** Copies stdin to stdout. */
  | { readonly do: 'echoInput' };

interface AwaitedIo {
  readonly input: AsyncIterable<Uint8Array> | undefined;
  /** Kills the command. */
  readonly until: AbortSignal;
}

export type PrintStep = Extract<ShellStep, { do: 'print' }>;
export type Stream = 'stdout' | 'stderr';

/** Returns the exit code. */
export type Steps = AsyncGenerator<ShellStep, number>;

/** The script needs something that is not simulated: the output of an unknown program, a file of the image, rare syntax. */
export class NotUnderstood extends Error {
  override readonly name = 'NotUnderstood';
}

export function print(text: string, to: Stream = 'stdout'): PrintStep {
  return { do: 'print', to, bytes: new TextEncoder().encode(text) };
}

/** Stands for output that nobody knows. */
export const unknownOutput: PrintStep = { do: 'print', to: 'stdout', bytes: new Uint8Array(), madeUp: true };

/** `work` must not reject, and must end when the command is killed. */
export async function* awaited<Result>(work: (io: AwaitedIo) => Promise<Result>): AsyncGenerator<ShellStep, Result> {
  const { promise, resolve } = Promise.withResolvers<Result>();
  yield { do: 'await', work: (io) => work(io).then(resolve) };
  return promise;
}
