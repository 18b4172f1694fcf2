import { resolve } from 'node:path';
import { addressesOfFlags, addressFlags, ipv4Flag, type OutsideSettings } from '@orrery/service';
import type { DnsConfig } from './dns-config.ts';

/** The flags beside `--kubeconfig`, each with a word for its value. */
export const flags = { ...addressFlags, 'cluster-dns': 'IPV4', 'cluster-domain': 'DOMAIN', 'resolv-conf': 'FILE' };

/** Throws an error that names the wrong flag. */
export function configOfFlags({ kubeconfig }: OutsideSettings, given: Partial<typeof flags>): DnsConfig {
  const { 'cluster-domain': domain = 'cluster.local', 'resolv-conf': resolvConf = '/etc/resolv.conf' } = given;
  return {
    kubeconfig,
    ...addressesOfFlags(given),
    serviceIp: ipv4Flag(given, 'cluster-dns'),
    clusterDomain: domain.toLowerCase().replace(/^\.|\.$/g, ''),
    ...(resolvConf && { resolvConf: resolve(resolvConf) }),
  };
}
