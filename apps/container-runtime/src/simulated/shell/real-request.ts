import type { Milliseconds } from '@orrery/runtime';
import { bodyBytesMax, type Exchange, type Phase, type RealRequest } from './http-exchange.ts';
import { type NetworkArguments, portOf } from './network-arguments.ts';
import { type Process, pathOf } from './process.ts';
import { awaited, type ShellStep } from './shell-world.ts';

/** A command for a local pod cannot be run as written. It fails, since a success would be taken for the pod's. */
export class NotSupported extends Error {
  override readonly name = 'NotSupported';
}

/** Throws `NotSupported`. */
export async function* sendRequest(request: RealRequest, { world }: Process): AsyncGenerator<ShellStep, Exchange> {
  const { url } = request;
  if (!/^https?:$/.test(url.protocol)) throw new NotSupported(`the protocol ${url.protocol.slice(0, -1)}`);
  const { address, peer } = await world.network.connect(url.hostname, portOf(url));
  if (address === undefined) return unreachable('resolve');
  if (peer === undefined) return unreachable('connect');
  const { dial } = peer;
  if (dial === undefined) throw new NotSupported(`requests to both a local pod and the simulated ${url.host}`);
  const { exchange } = await import('./real-connection.driver.ts');
  const result = yield* awaited(({ until }) => exchange((signal) => dial(url.hostname, signal), request, until));
  if (result.failure?.kind === 'tooLarge') throw new NotSupported(`a response of more than ${bodyBytesMax} bytes`);
  return result;
}

function unreachable(phase: Phase): Exchange {
  return { head: undefined, body: Buffer.alloc(0), took: 0, failure: { phase, kind: 'error', message: '' } };
}

/** Throws `NotSupported` for any other option, and for another number of operands. */
export function allowOnly({ flags, values, rest }: NetworkArguments, options: readonly string[], operands = 1): void {
  const other = [...flags, ...values.keys()].find((option) => !options.includes(option));
  if (other !== undefined) throw new NotSupported(`the option ${other.length === 1 ? '-' : '--'}${other}`);
  if (rest.length !== operands) throw new NotSupported(`the operands ${rest.join(' ')}`);
}

export function numberOf(text: string): number {
  if (!/^(\d+\.?\d*|\.\d+)$/.test(text)) throw new NotSupported(`${JSON.stringify(text)} as a number`);
  return Number(text);
}

/** Zero seconds are no limit. */
export function durationOf(seconds = '0'): Milliseconds | undefined {
  return numberOf(seconds) * 1000 || undefined;
}

/** `-` is stdin. Throws `NotSupported` for a missing file, which the image might have had. */
export async function contentOf(name: string, process: Process): Promise<Buffer> {
  const content = name === '-' ? process.input : await process.world.files.read(pathOf(name, process));
  if (content) return Buffer.from(content);
  throw new NotSupported(name === '-' ? 'stdin that is no pipe or file' : `the file ${name}, which is not mounted`);
}
