import { ipv4, ipv6 } from '@orrery/api/routing';

/** A name server that is asked for names outside the cluster. */
export interface Resolver {
  readonly address: string;
  readonly port: number;
}

/** Resolvers by the domain that they know; the empty domain stands for all other names. */
export type ResolversByDomain = ReadonlyMap<string, readonly Resolver[]>;

/** Reads `stubDomains` and `upstreamNameservers` of the ConfigMap `kube-dns`. Throws `SyntaxError`. */
export function configuredResolvers(data: Readonly<Record<string, string>>): ResolversByDomain {
  const stubs: unknown = JSON.parse(data.stubDomains || '{}');
  if (typeof stubs !== 'object' || stubs === null || Array.isArray(stubs))
    throw new SyntaxError('stubDomains must map domains to lists of addresses');
  const byDomain = new Map<string, Resolver[]>();
  for (const [domain, list] of [...Object.entries(stubs), ['', JSON.parse(data.upstreamNameservers || '[]')]]) {
    if (!Array.isArray(list)) throw new SyntaxError(`${domain || 'upstreamNameservers'} must have a list of addresses`);
    if (list.length > 0) byDomain.set(domain.toLowerCase().replace(/\.$/, ''), list.map(parseResolver));
  }
  return byDomain;
}

/** The resolvers of the longest domain that the name lies in. */
export function resolversFor(name: string, byDomain: ResolversByDomain): readonly Resolver[] | undefined {
  for (const labels = name.split('.'); labels.length > 0; labels.shift()) {
    const found = byDomain.get(labels.join('.'));
    if (found) return found;
  }
  return byDomain.get('');
}

/** The servers of a `resolv.conf`. */
export function machineResolvers(resolvConf: string): Resolver[] {
  return [...resolvConf.matchAll(/^nameserver[ \t]+([^\s#;]+)/gm)].map(([, address = '']) => ({ address, port: 53 }));
}

/** `10.0.0.1`, `10.0.0.1:5353`, `fd00::1` or `[fd00::1]:5353`. */
function parseResolver(value: unknown): Resolver {
  const text = typeof value === 'string' ? value : '';
  const [, host = text, digits = '53'] = /^\[(.+)\]:(\d+)$/.exec(text) ?? /^([^:]+):(\d+)$/.exec(text) ?? [];
  const [address, port] = [ipv4(host) ?? ipv6(host), Number(digits)];
  if (address === undefined || port < 1 || port > 65_535)
    throw new SyntaxError(`${JSON.stringify(value)} is no IP address, with or without a port`);
  return { address, port };
}
