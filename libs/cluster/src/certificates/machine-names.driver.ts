import { hostname, networkInterfaces } from 'node:os';

const dnsName = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/;

/** What other machines call this one: its host name, where that is a DNS name, and its addresses now. */
export function machineNames(): string[] {
  const name = hostname().toLowerCase();
  const addresses = Object.values(networkInterfaces())
    .flatMap((all) => all ?? [])
    // Link-local addresses mean something only together with an interface.
    .filter(({ internal, address }) => !internal && !address.startsWith('fe80:'))
    .map(({ address }) => address);
  return [...(dnsName.test(name) ? [name] : []), ...addresses];
}
