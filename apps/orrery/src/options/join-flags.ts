import { type ClusterSpec, type FlagValues, specOfFlags, UsageError } from '@orrery/cluster/basics';
import type { Flags, Values } from '../command-line/command.ts';
import { timeoutFlag } from '../command-line/option-values.ts';
import { foregroundFlag, logFlags } from './up-flags.ts';

export const nodeFlags = {
  'node-ip': { value: 'IPV4[,IPV6]', about: "the node's IP (default: the current source address towards the cluster)" },
  processes: { about: 'run each service of this host in its own process' },
  ...logFlags,
} satisfies Flags;

export const joinFlags = {
  ...timeoutFlag('5m'),
  ...foregroundFlag,
  'control-plane': { about: 'join as a server, with NATS, storage and an API server; needs such a token' },
  token: {
    value: 'TOKEN',
    about: 'from orrery token create; required for the first join (default: $ORRERY_JOIN_TOKEN)',
  },
  'token-file': { value: 'FILE', about: 'read the token from this file, so that other users do not see it' },
  'same-config': { about: 'start a worker again with the options of its last start' },
  'discovery-token-ca-cert-hash': { value: 'sha256:HEX', about: 'pins the cluster CA; required with --token' },
  'node-name': { value: 'NAME', about: "the node's name (default: the hostname)" },
  ...nodeFlags,
} satisfies Flags;

export const tokenFlags = {
  ttl: { value: 'DURATION', default: '24h', about: 'lifetime of the token' },
  'control-plane': {
    about: "a token for servers, which get the cluster's keys; valid for 15m, or a --ttl of up to 2h",
  },
} satisfies Flags;

/** `HOST:PORT`, with or without `https://`, as a URL. Throws `UsageError`. */
export function serverUrl(text: string): string {
  const url = URL.parse(text.includes('://') ? text : `https://${text}`);
  if (url?.protocol === 'https:' && url.href === `${url.origin}/`) return url.origin;
  throw new UsageError(`the server must be HOST:PORT, not "${text}"`);
}

/** A node's name also names its folder, and is the value of a label. Throws `UsageError`. */
export function checkNodeName(name: string): void {
  if (/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(name)) return;
  throw new UsageError(`--node-name must have up to 63 lower-case letters, digits and inner dashes, unlike "${name}"`);
}

/** What a host chooses for itself. It takes the rest of the specification from the cluster. */
export function nodeSpecOf(values: FlagValues): ClusterSpec {
  return specOfFlags(Object.fromEntries(Object.keys(nodeFlags).map((flag) => [flag, values[flag]])));
}

/** Token and hash of a first join. Throws `UsageError`. */
export function invitationOf(values: Values<typeof joinFlags>): { token: string; hash: string } {
  const { token = '', 'discovery-token-ca-cert-hash': hash = '' } = values;
  const remedy = "orrery token create, on the cluster's host, prints the whole command";
  if (!/^[a-z0-9]{6}\.[a-z0-9]{16}$/.test(token))
    throw new UsageError(`--token must look like abcdef.0123456789abcdef; ${remedy}`);
  if (!/^sha256:[\da-f]{64}$/i.test(hash))
    throw new UsageError(`--discovery-token-ca-cert-hash must be sha256: and 64 hexadecimal digits; ${remedy}`);
  return { token, hash: hash.toLowerCase() };
}
