import { isCidrIn } from '@orrery/api/routing';
import { familyOf } from '@orrery/packet-filter';
import { type ActiveConfig, proxyModes, statusPorts } from './kube-proxy-config.ts';

/** Upstream's flags that the proxy takes on another Kubernetes, each with a word for its value. */
export const proxyFlags = {
  'cluster-cidr': 'CIDR[,CIDR]',
  'hostname-override': 'NODE',
  'proxy-mode': proxyModes.join('|'),
};

/** Throws an error that names the wrong flag. */
export function configOfFlags(flags: Partial<typeof proxyFlags>, hostname: string): ActiveConfig {
  const {
    'cluster-cidr': ranges = '',
    'hostname-override': nodeName = hostname,
    'proxy-mode': asked = 'iptables',
  } = flags;
  const mode = proxyModes.find((known) => known === asked);
  if (!mode) throw new Error(`--proxy-mode is one of ${proxyModes.join(', ')}, not "${asked}"`);
  const cidrs = ranges.split(',');
  if (!cidrs.every((cidr) => isCidrIn(familyOf(cidr), cidr)) || new Set(cidrs.map(familyOf)).size < cidrs.length)
    throw new Error(`--cluster-cidr is the range of all pods, or one for each IP family, not "${ranges}"`);
  const [clusterCidr = '', secondClusterCidr] = cidrs;
  return {
    nodeName: nodeName.toLowerCase(),
    mode,
    clusterCidr,
    secondClusterCidr,
    tunesConntrack: true,
    ...statusPorts,
  };
}
