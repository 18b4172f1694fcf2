import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { nodeNames } from '@orrery/cluster/basics';

/** The nodes with which a cluster was started. */
export interface LastStart {
  readonly containers: 'runc' | 'simulated';
  readonly nodes: number;
  readonly nodeNames?: readonly string[];
  readonly imported?: boolean;
  readonly rootless?: boolean;
  readonly topology?: 'ha';
  readonly storageReplicas?: number;
  readonly dualStack?: boolean;
  readonly nodeIps?: readonly string[];
  readonly cni?: 'none';
  /** Of an external runtime. */
  readonly runtimeSocket?: string;
  /** Where the folder holds only a node of a cluster on another machine. */
  readonly joined?: { readonly server: string; readonly node: string };
}

export function nodesOf({ joined, nodes, nodeNames: chosen }: LastStart): string[] {
  return joined ? [joined.node] : nodeNames(nodes, chosen);
}

/** How the cluster in a data folder was last started; `undefined` where it never was. Throws where the folder may not be read. */
export function lastStart(root: string): LastStart | undefined {
  const file = join(root, 'cluster.json');
  return statSync(file, { throwIfNoEntry: false }) ? (JSON.parse(readFileSync(file, 'utf8')) as LastStart) : undefined;
}
