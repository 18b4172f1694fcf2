import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const dockerfilePath = join(import.meta.dirname, '../../apps/orrery/docker/Dockerfile');

/** One for each line, without comments and continuations. */
const instructions = readFileSync(dockerfilePath, 'utf8').replace(/\\\n/g, '').split('\n');
const lastStage = instructions.slice(instructions.findLastIndex((line) => line.startsWith('FROM ')));

function packagesIn(lines: readonly string[]): string[] {
  return lines.flatMap((line) => /--no-install-recommends ([^&]+)/.exec(line)?.[1]?.trim().split(/\s+/) ?? []);
}

function defaultOf(argument: string): string {
  return instructions.find((line) => line.startsWith(`ARG ${argument}=`))?.split('=')[1] ?? '';
}

/** What the fixtures take from the driver's Dockerfile, so that they follow its changes. */
export const dockerfile = {
  debianImage: defaultOf('DEBIAN_IMAGE'),
  nodeImage: defaultOf('NODE_IMAGE'),
  packagesOfAllStages: packagesIn(instructions),
  packages: packagesIn(lastStage),
  cniPlugins: lastStage.flatMap((line) => [...line.matchAll(/! -name (\S+)/g)].map(([, name = '']) => name)),
  /** The instructions that set the image's configuration. */
  configuration: lastStage.filter((line) => /^(ENTRYPOINT|ENV|EXPOSE|LABEL|VOLUME|WORKDIR) /.test(line)),
};
