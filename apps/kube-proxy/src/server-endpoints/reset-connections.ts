import type { NodePrograms } from '../node-programs/node-programs.ts';
import type { Target } from './port-prober.ts';

/**
 * Has the kernel forget the connections that Services have led to a lost server. A client's next packet then goes to another one: a repeated SYN is
 * accepted, and anything else is reset, where it would have hung for minutes.
 */
export async function resetConnections(programs: NodePrograms, lost: readonly Target[]): Promise<void> {
  // conntrack fails where there is no such connection.
  for (const { address, port } of lost)
    await programs.attempt([
      'conntrack',
      '-D',
      '-p',
      'tcp',
      '--reply-src',
      address,
      '--reply-port-src',
      String(port),
      '--dst-nat',
    ]);
}
