import { join } from 'node:path';
import { builtOnce } from '../test/built-once.ts';
import { UserProject } from './user-project.ts';

/** The package with the binary itself, which the install script of the package `node` would fetch. */
const nodePackage = `node-${process.platform}-${process.arch}`.replace('darwin-arm64', 'bin-darwin-arm64');
const versions = { 20: '20.19.0', 22: '22.12.0', 24: '24.24.1' };

/** The path of the binary of a major version. */
export type NodeOf = (major: number) => string;

/** Fetches other versions of Node than the pinned one from the npm registry, once for all test files. */
export async function installNodes(majors: readonly (keyof typeof versions)[]): Promise<NodeOf> {
  const paths = new Map<number, string>();
  for (const major of majors) {
    const name = `${nodePackage}@${versions[major]}`;
    const install = (directory: string) => new UserProject(directory).install('--no-bin-links', name);
    const directory = await builtOnce({ kind: 'nodes', inputs: [], settings: [name] }, install);
    paths.set(major, join(directory, 'node_modules', nodePackage, 'bin/node'));
  }
  return (major) => paths.get(major) ?? process.execPath;
}
