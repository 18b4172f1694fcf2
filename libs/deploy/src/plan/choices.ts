import { isAbsolute } from 'node:path';
import type { WrittenSpec } from '@orrery/cluster';
import { type ClusterSpec, parseNatsUrl, type SpecField, UsageError } from '@orrery/cluster/basics';
import { type Choices, localRegistry, nodesFolder } from './components.ts';

/** The flags of a deployment as they are typed; a folder keeps those of its last run. */
export type Flags = Readonly<
  Record<
    | Exclude<keyof Choices, 'nodeFolder' | 'services' | 'spareNodes' | 'nats' | 'spec' | 'addOns'>
    | 'nats-url'
    | 'node-folder'
    | 'spare-nodes',
    string
  >
>;

export const defaultFlags: Flags = {
  topology: 'dev',
  containers: 'simulated',
  nodes: '1',
  'spare-nodes': '0',
  namespace: 'orrery',
  server: 'https://127.0.0.1:16443',
  registry: localRegistry,
  'node-folder': '',
  'nats-url': '',
};

/** The files of all nodes, and their rights on the bus, must each fit the annotation that `kubectl apply` keeps of a Secret. */
const nodesMax = 20;

export interface Command {
  readonly folder: string;
  readonly flags: Partial<Flags>;
  /** Absolute. `undefined`: those of the last run. */
  readonly serviceFiles: readonly string[] | undefined;
  /** The file of `--config`. It replaces the components' configuration of the last run. */
  readonly config?: WrittenSpec | undefined;
  /** The components' configuration that flags set. */
  readonly spec?: ClusterSpec;
  /** Fields of the last run to drop. */
  readonly reset?: readonly SpecField[];
  /** What a new directory takes from a backup, beside its specification. */
  readonly backup?: { readonly certificates: object; readonly addOns: boolean; readonly hasDeployedNodes: boolean };
  warn?(warning: string): void;
}

/** Throws an error that names the wrong flag. */
export function choicesOf(
  flags: Flags,
  services: Choices['services'] = [],
  { spec = {}, addOns = false }: Partial<Pick<Choices, 'spec' | 'addOns'>> = {},
): Choices {
  const { topology, containers, nodes, namespace, server } = flags;
  if (containers !== 'simulated' && containers !== 'runc')
    throw new UsageError(`--containers is simulated or runc, not "${containers}"`);
  if (topology !== 'dev' && topology !== 'ha') throw new UsageError(`--topology is single or ha, not "${topology}"`);
  if (!/^\d+$/.test(nodes) || Number(nodes) > nodesMax)
    throw new UsageError(`--nodes is 0 to ${nodesMax}, not "${nodes}"`);
  const spare = flags['spare-nodes'];
  if (!/^\d+$/.test(spare) || Number(nodes) + Number(spare) > nodesMax)
    throw new UsageError(`--spare-nodes is 0 to ${nodesMax - Number(nodes)} with --nodes ${nodes}, not "${spare}"`);
  if (!/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(namespace))
    throw new UsageError(`--namespace takes up to 63 lower-case letters, digits and inner hyphens, not "${namespace}"`);
  const url = URL.parse(server);
  if (url?.protocol !== 'https:')
    throw new UsageError(`--server is a URL like ${defaultFlags.server}, not "${server}"`);
  if (containers === 'runc' && Number(nodes) === 0)
    throw new UsageError('--nodes is at least 1 with --containers runc, not "0"');
  const nodeFolder = flags['node-folder'] || `${nodesFolder}/${namespace}`;
  // Compose would read more into the others.
  if (!isAbsolute(nodeFolder) || /[:$]/.test(nodeFolder) || nodeFolder.split('/').includes('..'))
    throw new UsageError(`--node-folder is an absolute path without "..", ":" and "$", not "${nodeFolder}"`);
  const registry = registryOf('--registry', flags.registry);
  return {
    topology,
    containers,
    nodes: Number(nodes),
    spareNodes: Number(spare),
    namespace,
    server: url,
    registry,
    nodeFolder,
    ...(flags['nats-url'] && { nats: parseNatsUrl(flags['nats-url']) }),
    services,
    spec,
    addOns,
  };
}

/** What stands in front of an image's name. Throws an error that names `flag`. */
export function registryOf(flag: string, text: string): string {
  const [host = '', ...path] = text.replace(/\/$/, '').split('/');
  // A first word without a dot or a port would be an account at Docker Hub.
  const isHost = /^([a-z0-9.-]+|\[[0-9a-f:]+\])(:\d+)?$/i.test(host) && /[.:]|^localhost$/.test(host);
  if (isHost && path.every((word) => /^[a-z0-9]+([._-]+[a-z0-9]+)*$/.test(word))) return [host, ...path].join('/');
  throw new UsageError(`${flag} is a host and a lower-case path, like registry.example:5000/team, not "${text}"`);
}
