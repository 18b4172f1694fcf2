import { apiServerAddresses } from '@orrery/cluster/basics';
import { failed, type HostCheck } from './host-checks.ts';
import { listenError } from './port-probes.driver.ts';

/** The failed check of a host that lacks the API servers' addresses. macOS has only 127.0.0.1 by default. */
export async function missingLoopbackAliases(): Promise<HostCheck | undefined> {
  const missing: string[] = [];
  for (const address of apiServerAddresses)
    if ((await listenError(0, address))?.code === 'EADDRNOTAVAIL') missing.push(address);
  if (missing.length === 0) return undefined;
  const add = process.platform === 'linux' ? 'ip address add $ip dev lo' : 'ifconfig lo0 alias $ip';
  const detail = '--topology ha needs loopback addresses that this host lacks';
  return failed('loopback-aliases', 'optional', detail, `for ip in ${missing.join(' ')}; do sudo ${add}; done`);
}
