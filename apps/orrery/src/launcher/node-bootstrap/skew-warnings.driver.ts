import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { isWithinSkew, PROTOCOL_VERSION } from '@orrery/bus';
import type { Milliseconds } from '@orrery/runtime';

const timeout: Milliseconds = 5_000;
const clockSkewMax: Milliseconds = 5_000;

export const clockRemedy = 'synchronize the clocks of all hosts, for example with timedatectl set-ntp true';

/** For a worker whose clock is ahead of its cluster's by `clockSkew`. Earlier releases publish no protocol version. */
export function skewWarnings(clockSkew: Milliseconds, protocolVersion = PROTOCOL_VERSION): string[] {
  const warnings: string[] = [];
  if (Math.abs(clockSkew) > clockSkewMax) {
    const distance = `${Math.round(Math.abs(clockSkew) / 1000)} s ${clockSkew > 0 ? 'ahead of' : 'behind'}`;
    warnings.push(`this host's clock is ${distance} the cluster's; ${clockRemedy}`);
  }
  if (!isWithinSkew(String(protocolVersion))) {
    warnings.push(
      `the cluster has protocol version ${protocolVersion}, which is incompatible with this host's ${PROTOCOL_VERSION}; install the servers' release of Orrery here`,
    );
  }
  return warnings;
}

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
