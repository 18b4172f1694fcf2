import { posix } from 'node:path';
import { nodeNames, UsageError } from '@orrery/cluster/basics';
import type { Flags, Values } from '../command-line/command.ts';
import { wholeNumber } from '../command-line/option-values.ts';

/** How nodes with real containers are connected to the host. */
export const hostFlags = {
  publish: {
    value: 'MAPPING',
    multiple: true,
    about:
      'forward a port of the host to a NodePort, a hostPort or the Ingress; repeatable:\n[NODE=][ADDRESS:]HOST_PORT:NODE_PORT[/udp] (default address 127.0.0.1)',
  },
  'node-mount': {
    value: 'MAPPING',
    multiple: true,
    about: 'where hostPath volumes find a path of the host; repeatable:\n[NODE=]/HOST_PATH:/NODE_PATH[:ro]',
  },
  'like-kind': { value: 'NAME', about: "have the provider IDs and the local-path provisioner of kind's cluster NAME" },
} satisfies Flags;

/** The mappings as they were given. */
export interface HostOptions {
  readonly publish?: readonly string[];
  readonly nodeMounts?: readonly string[];
  readonly likeKind?: string;
}

export interface PublishedPort {
  /** Default: the first. */
  readonly node: string | undefined;
  readonly address: string;
  readonly hostPort: number;
  readonly nodePort: number;
  readonly protocol: 'tcp' | 'udp';
}

/** Throws `UsageError`. */
export function hostOptions(values: Values<typeof hostFlags>): HostOptions {
  const { publish, 'node-mount': nodeMounts, 'like-kind': likeKind } = values;
  publish?.forEach(publishedPort);
  nodeMounts?.forEach(nodeMount);
  return { ...(publish && { publish }), ...(nodeMounts && { nodeMounts }), ...(likeKind && { likeKind }) };
}

/** Against the resolved options. Throws `UsageError`. */
export function checkHostOptions(
  options: HostOptions & {
    readonly containers: string;
    readonly nodes: number;
    readonly nodeNames?: readonly string[];
  },
): void {
  const mappings = [...(options.publish ?? []).map(publishedPort), ...(options.nodeMounts ?? []).map(nodeMount)];
  if (mappings.length > 0 && options.containers !== 'runc')
    throw new UsageError('--publish and --node-mount need --containers runc');
  const names = nodeNames(options.nodes, options.nodeNames);
  for (const { node } of mappings)
    if (node !== undefined && !names.includes(node))
      throw new UsageError(`there is no node ${node}; the cluster has ${names.join(', ')}`);
}

export function hostArguments({ publish = [], nodeMounts = [], likeKind }: HostOptions): string[] {
  return [
    ...publish.map((mapping) => `--publish=${mapping}`),
    ...nodeMounts.map((mapping) => `--node-mount=${mapping}`),
    ...(likeKind === undefined ? [] : [`--like-kind=${likeKind}`]),
  ];
}

/** Throws `UsageError`. */
export function publishedPort(text: string): PublishedPort {
  const [, node, ipv4, ipv6, hostPort, nodePort = '', protocol] =
    /^(?:([\w.-]+)=)?(?:(\d+(?:\.\d+){3}):|\[([\da-f:]+)\]:)?(\d+):(\d+)(?:\/(tcp|udp))?$/i.exec(text) ?? [];
  if (hostPort === undefined)
    throw new UsageError(
      `--publish must be [NODE=][ADDRESS:]HOST_PORT:NODE_PORT[/udp], such as 8080:80, not "${text}"`,
    );
  return {
    node,
    address: ipv4 ?? ipv6 ?? '127.0.0.1',
    hostPort: wholeNumber('publish', hostPort, 1, 65_535),
    nodePort: wholeNumber('publish', nodePort, 1, 65_535),
    protocol: protocol?.toLowerCase() === 'udp' ? 'udp' : 'tcp',
  };
}

/** Without a node it is for all. Throws `UsageError`. */
export function nodeMount(text: string): {
  node: string | undefined;
  hostPath: string;
  nodePath: string;
  readOnly: boolean;
} {
  const [, node, hostPath, nodePath = '', readOnly] = /^(?:([\w.-]+)=)?(\/.*):(\/[^:]*)(:ro)?$/s.exec(text) ?? [];
  if (hostPath === undefined)
    throw new UsageError(`--node-mount must be [NODE=]/HOST_PATH:/NODE_PATH[:ro], not "${text}"`);
  return { node, hostPath, nodePath: posix.resolve(nodePath), readOnly: readOnly !== undefined };
}
