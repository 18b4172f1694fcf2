import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nameServersOf } from '@orrery/cluster';

const mountResolver = 'mount -n --bind "$0" /etc/resolv.conf && exec "$@"';

/** Precedes the command of an operator without a pod, so that it resolves names as a pod of `namespace` on a real node does. */
export function withClusterDns(namespace: string, directory: string): string[] {
  const { dnsServiceIp } = nameServersOf({ containers: 'runc' });
  const file = join(directory, 'resolv.conf');
  const domains = `${namespace}.svc.cluster.local svc.cluster.local cluster.local`;
  writeFileSync(file, `nameserver ${dnsServiceIp}\nsearch ${domains}\noptions ndots:5\n`);
  return ['unshare', '--mount', '--propagation=slave', 'sh', '-c', mountResolver, file];
}
