import { errorMessage } from '@orrery/runtime';
import type { ProcessIo, RuntimeDriver, TerminalSize } from '../cri-service/runtime-driver.ts';
import type { StreamingRequest } from '../cri-service/streaming-sessions.ts';
import { tellsStatus } from './stream-protocols.ts';

export type CommandRequest = Exclude<StreamingRequest, { kind: 'portForward' }>;

/** A client's ends of a command's streams, whatever protocol they travel by. */
export interface RemoteStreams {
  readonly stdin: AsyncIterable<Uint8Array> | undefined;
  readonly resize: AsyncIterable<Uint8Array> | undefined;
  stdout(chunk: Uint8Array): Promise<void>;
  stderr(chunk: Uint8Array): Promise<void>;
  /** The last thing that the client is told; nothing where the protocol has no word for it. */
  finish(ending: Uint8Array): Promise<void>;
}

/** How a command ended: the fields of the API's `Status` that clients read. */
export interface CommandStatus {
  readonly metadata?: object;
  readonly status: 'Success' | 'Failure';
  readonly message?: string;
  readonly reason?: string;
  readonly code?: number;
  readonly details?: object;
}

/** Runs what was asked for and tells the client how it ended, in upstream's words and as `protocol` has it. */
export async function runRemoteCommand(
  driver: RuntimeDriver,
  request: CommandRequest,
  protocol: string,
  streams: RemoteStreams,
  signal: AbortSignal,
): Promise<void> {
  const { stdin, stdout, stderr, tty } = request.streams;
  // One write at a time, and all before the ending: an attached container does not wait for its client.
  let written = Promise.resolve();
  const inTurn = (stream: 'stdout' | 'stderr') => (chunk: Uint8Array) => {
    written = written.then(() => streams[stream](chunk));
    return written;
  };
  const io = {
    ...(stdin && streams.stdin && { stdin: streams.stdin }),
    ...(stdout && { stdout: inTurn('stdout') }),
    ...(stderr && { stderr: inTurn('stderr') }),
    ...(tty && streams.resize && { resize: terminalSizes(streams.resize) }),
  };
  const status = await run(driver, request, io, signal);
  await written;
  await streams.finish(encodeEnding(status, protocol));
}

async function run(
  driver: RuntimeDriver,
  request: CommandRequest,
  io: ProcessIo,
  signal: AbortSignal,
): Promise<CommandStatus> {
  const { kind, container } = request;
  try {
    if (kind === 'exec') {
      return exitStatus(await driver.exec(container, { argv: request.argv, tty: request.streams.tty }, io, signal));
    }
    await driver.attach(container, io, signal);
    return exitStatus(0);
  } catch (error) {
    const doing = kind === 'exec' ? 'executing command in' : 'attaching to';
    const why = errorMessage(error);
    const message = `Internal error occurred: error ${doing} container: ${why}`;
    return { status: 'Failure', message, reason: 'InternalError', code: 500 };
  }
}

export function exitStatus(exitCode: number): CommandStatus {
  if (exitCode === 0) return { metadata: {}, status: 'Success' };
  return {
    metadata: {},
    status: 'Failure',
    message: `command terminated with non-zero exit code: exit status ${exitCode}`,
    reason: 'NonZeroExitCode',
    details: { causes: [{ reason: 'ExitCode', message: String(exitCode) }] },
  };
}

/** `{"Width":80,"Height":24}`, one or more in a chunk. */
async function* terminalSizes(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<TerminalSize> {
  for await (const chunk of chunks)
    for (const [, width, height] of new TextDecoder().decode(chunk).matchAll(/"Width":\s*(\d+),\s*"Height":\s*(\d+)/gi))
      yield { width: Number(width), height: Number(height) };
}

function encodeEnding(status: CommandStatus, protocol: string): Uint8Array {
  const text = tellsStatus(protocol)
    ? JSON.stringify(status)
    : status.status === 'Success'
      ? ''
      : (status.message ?? '');
  return new TextEncoder().encode(text);
}
