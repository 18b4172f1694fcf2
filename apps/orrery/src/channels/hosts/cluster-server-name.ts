const domain = '.clusters.orrery.invalid';

/** The TLS server name with which a server says which cluster it means. A restored cluster has the same CA, so certificates cannot tell. */
export function serverNameOf(clusterId: string | undefined): string | undefined {
  return clusterId && `${clusterId}${domain}`;
}

/** False for a client that names no cluster, such as a host that is joining. */
export function isOtherCluster(serverName: string | false | null, ownId: string | undefined): boolean {
  return typeof serverName === 'string' && serverName.endsWith(domain) && serverName !== serverNameOf(ownId);
}
