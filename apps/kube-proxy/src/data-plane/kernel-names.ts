import type { IpFamily } from '@orrery/packet-filter';

/** The device that holds the addresses of services in the mode `ipvs`. */
export const ipvsDevice = 'kube-ipvs0';

export const nftFamily = (family: IpFamily): string => (family === 'IPv4' ? 'ip' : 'ip6');
export const nftTable = (family: IpFamily): string => `${nftFamily(family)} kube-proxy`;
