import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import type { Milliseconds } from '@orrery/runtime';

const timeout: Milliseconds = 5_000;

/** By at least how much this host's clock is ahead of an API server's; negative if it is behind. Throws if the server does not respond. */
export async function clockSkewOf(server: string, authority: string): Promise<Milliseconds> {
  const sentAt = Date.now();
  const options = { ca: authority, agent: false, signal: AbortSignal.timeout(timeout) };
  const [response] = (await once(get(`${server}/livez/ping`, options), 'response')) as [IncomingMessage];
  const theirs = Date.parse(response.destroy().headers.date ?? '');
  if (Number.isNaN(theirs)) throw new Error(`${server} does not send its time`);
  // The header has whole seconds.
  return Math.max(0, sentAt - theirs - 1_000) + Math.min(0, Date.now() - theirs);
}
