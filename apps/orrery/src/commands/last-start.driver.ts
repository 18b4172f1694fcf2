import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The nodes with which a cluster was started. */
export interface LastStart {
  readonly containers: 'runc' | 'simulated';
  readonly nodes: number;
}

/** How the cluster in a data folder was last started; `undefined` where it never was. */
export function lastStart(root: string): LastStart | undefined {
  const file = join(root, 'cluster.json');
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as LastStart) : undefined;
}
