import { join } from 'node:path';
import { UserProject } from './user-project.ts';

/** The package with the binary itself, which the install script of the package `node` would fetch. */
const nodePackage = `node-${process.platform}-${process.arch}`.replace('darwin-arm64', 'bin-darwin-arm64');
const versions = { 20: '20.19.0', 22: '22.12.0', 26: '26.15.1' };

/** The path of the binary of a major version. */
export type NodeOf = (major: number) => string;

/** Fetches other versions of Node than the pinned one from the npm registry. */
export async function installNodes(folder: string, majors: readonly (keyof typeof versions)[]): Promise<NodeOf> {
  const aliases = majors.map((major) => `node-${major}@npm:${nodePackage}@${versions[major]}`);
  await new UserProject(folder).install('--no-bin-links', ...aliases);
  return (major) => (major in versions ? join(folder, `node_modules/node-${major}/bin/node`) : process.execPath);
}
