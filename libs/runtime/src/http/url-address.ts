/** `hostname` as a `URL` has it: canonical, and IPv6 in brackets. */
export function isLoopback(hostname: string): boolean {
  return /^(localhost|127(\.\d+){3}|\[::1\]|\[::ffff:7f[\da-f]{2}:[\da-f]+\])$/.test(hostname);
}

/** What to connect to: IPv6 without brackets. */
export function hostOf({ hostname }: URL): string {
  return hostname.replace(/^\[|\]$/g, '');
}

export function portOf(url: URL): number {
  if (url.port !== '') return Number(url.port);
  if (isSocks(url)) return 1080;
  return url.protocol === 'https:' ? 443 : 80;
}

export function isSocks({ protocol }: URL): boolean {
  return protocol.startsWith('socks');
}
