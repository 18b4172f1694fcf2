import { posix } from 'node:path';
import type { NodeMount } from '@orrery/service';
import { UsageError } from '../cluster-plan/usage-error.ts';
import { numberOf } from './option-values.ts';

export interface PublishedPort {
  /** Default: the first. */
  readonly node: string | undefined;
  readonly address: string;
  readonly hostPort: number;
  readonly nodePort: number;
  readonly protocol: 'tcp' | 'udp';
}

/** Throws `UsageError`. */
export function publishedPort(text: string, label = '--publish'): PublishedPort {
  const [, node, ipv4, ipv6, hostPort, nodePort = '', protocol] =
    /^(?:([\w.-]+)=)?(?:(\d+(?:\.\d+){3}):|\[([\da-f:]+)\]:)?(\d+):(\d+)(?:\/(tcp|udp))?$/i.exec(text) ?? [];
  if (hostPort === undefined)
    throw new UsageError(`${label} must be [NODE=][ADDRESS:]HOST_PORT:NODE_PORT[/udp], such as 8080:80, not "${text}"`);
  return {
    node,
    address: ipv4 ?? ipv6 ?? '127.0.0.1',
    hostPort: numberOf(label, hostPort, 1, 65_535),
    nodePort: numberOf(label, nodePort, 1, 65_535),
    protocol: protocol?.toLowerCase() === 'udp' ? 'udp' : 'tcp',
  };
}

/** Without a node it is for all. Throws `UsageError`. */
export function nodeMount(text: string, label = '--node-mount'): NodeMount {
  const [, node, hostPath, nodePath = '', readOnly] = /^(?:([\w.-]+)=)?(\/.*):(\/[^:]*)(:ro)?$/s.exec(text) ?? [];
  if (hostPath === undefined) throw new UsageError(`${label} must be [NODE=]/HOST_PATH:/NODE_PATH[:ro], not "${text}"`);
  return { node, hostPath, nodePath: posix.resolve(nodePath), readOnly: readOnly !== undefined };
}
