import { hostname, networkInterfaces } from 'node:os';

/** A reviver for `JSON.parse` that fills in a container's name and IPv4 address, which are not known when its file is written. */
export function withHostFacts(_key: string, value: unknown): unknown {
  if (value === '$(HOSTNAME)') return hostname();
  if (value !== '$(ADDRESS)') return value;
  // A node's own bridge and tunnel may be listed before the container's link.
  const { eth0, ...others } = networkInterfaces();
  const addresses = [eth0, ...Object.values(others)].flat();
  return addresses.find((one) => one?.family === 'IPv4' && !one.internal)?.address ?? '127.0.0.1';
}
