import { BlockList, isIP } from 'node:net';
import { domainToASCII } from 'node:url';
import { hostOf, isLoopback, portOf } from './url-address.ts';

/** The proxy for a request; `undefined` where it goes directly. Throws `ProxyError` for a proxy that cannot be used. */
export type ProxyRules = (url: URL) => URL | undefined;

/** A proxy's address is invalid, or it did not connect to the server. The message never has its password. */
export class ProxyError extends Error {
  override readonly name = 'ProxyError';
}

const proxySchemes = ['http:', 'https:', 'socks5:', 'socks5h:'];

type Exemption = (host: string, port: number) => boolean;

/**
 * The rules of Go's `httpproxy`, which kubectl, containerd and upstream's components follow: `HTTPS_PROXY` or `HTTP_PROXY` by the request's scheme,
 * never for loopback or what `NO_PROXY` names. Lower-case variables count where the upper-case ones are empty.
 */
export function proxyFromEnvironment(environment: NodeJS.ProcessEnv): ProxyRules {
  const variable = (name: string) => environment[name] || environment[name.toLowerCase()] || '';
  const exemptions = variable('NO_PROXY')
    .split(',')
    .map((entry) => exemptionOf(entry.trim().toLowerCase()));
  return (url) => {
    const name = url.protocol === 'http:' ? 'HTTP_PROXY' : 'HTTPS_PROXY';
    const proxy = variable(name).trim();
    if (proxy === '' || isLoopback(url.hostname)) return undefined;
    if (exemptions.some((exempts) => exempts(hostOf(url), portOf(url)))) return undefined;
    return parseProxy(proxy.includes('://') ? proxy : `http://${proxy}`, name);
  };
}

/** `source` names the variable or field in the `ProxyError`. */
export function parseProxy(text: string, source: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.hostname && proxySchemes.includes(url.protocol)) return url;
  throw new ProxyError(`${source} must be an http://, https:// or socks5:// URL`);
}

/** An entry of `NO_PROXY`: `*`, a CIDR, or an IP address or domain with or without a port. A malformed one matches nothing. */
function exemptionOf(entry: string): Exemption {
  if (entry === '*') return () => true;
  const [, network, bits] = /^(.+)\/(\d+)$/.exec(entry) ?? [];
  if (network !== undefined) return inSubnet(network, Number(bits));
  const [, bracketed, plain, onlyPort] = /^(?:\[(.+)\]|([^:]+))(?::(\d*))?$/.exec(entry) ?? [];
  const name = bracketed ?? plain ?? entry;
  const matches = isIP(name) === 0 ? inDomain(name) : inSubnet(name, bitsOf(name));
  return (host, port) => matches(host) && (!onlyPort || Number(onlyPort) === port);
}

function inSubnet(network: string, bits: number): (host: string) => boolean {
  if (isIP(network) === 0 || bits > bitsOf(network)) return () => false;
  const subnet = new BlockList();
  subnet.addSubnet(network, bits, familyOf(network));
  return (host) => isIP(host) === isIP(network) && subnet.check(host, familyOf(host));
}

/** `example.com` is that name and its subdomains; `.example.com` and `*.example.com` are the subdomains only. */
function inDomain(entry: string): (host: string) => boolean {
  const bare = entry.replace(/^\*?\./, '');
  const domain = domainToASCII(bare);
  return (host) =>
    domain !== '' && isIP(host) === 0 && (host.endsWith(`.${domain}`) || (bare === entry && host === domain));
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIP(address) === 4 ? 'ipv4' : 'ipv6';
}

function bitsOf(address: string): number {
  return isIP(address) === 4 ? 32 : 128;
}
