import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { FolderLock, FolderLockedError } from '../../data-directory/folder-lock.driver.ts';
import { cacheFolder } from '../../host/user-cache.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { buildProblem, stepOf } from './build-output.ts';
import { DockerError, docker, spawnDocker, unlessMissing } from './docker-cli.driver.ts';
import { engineFacts } from './engine.driver.ts';
import { hostCas } from './host-cas.ts';
import { aptTrustsHost, contextDigest, dockerfilePath, imageContext } from './image-context.driver.ts';

const linesKeptMax = 500;

/** The name of an image that the engine has: `given`, which is pulled if absent, or this Orrery's own, which is built on first use. Throws `DockerError`. */
export async function ensureDriverImage(given: string | undefined, terminal: Terminal): Promise<string> {
  const image = given ?? `orrery-driver:${contextDigest()}`;
  try {
    if (given !== undefined) await provide(image, terminal);
    else if (!(await isBuilt(image))) await buildInTurn(image, terminal);
    return image;
  } finally {
    terminal.progress('');
  }
}

/** `undefined` where the engine lacks the image. */
function architectureOf(image: string): Promise<string | undefined> {
  return docker(['image', 'inspect', '--format={{.Architecture}}', '--', image]).catch(unlessMissing);
}

async function isBuilt(image: string): Promise<boolean> {
  const [built, { architecture }] = await Promise.all([architectureOf(image), engineFacts()]);
  return built === architecture;
}

async function provide(image: string, terminal: Terminal): Promise<void> {
  const [present, { architecture }] = await Promise.all([architectureOf(image), engineFacts()]);
  if (present === undefined) await pull(image, terminal);
  const found = present ?? (await architectureOf(image));
  if (found === architecture) return;
  const cure = `run docker pull --platform linux/${architecture} ${image}, or leave out --driver-image`;
  terminal.warn(
    `${image} is for ${found} and the engine for ${architecture}, but a cluster cannot be emulated; ${cure}`,
  );
}

async function pull(image: string, terminal: Terminal): Promise<void> {
  terminal.warn(`pulling ${image}`);
  await docker(['pull', '--quiet', '--', image]).catch((error: unknown) => {
    if (!(error instanceof DockerError)) throw error;
    const cure = 'check the name and docker login, or leave out --driver-image to build the image here';
    throw new DockerError(error.stderr, `cannot pull ${image}; ${cure} (${error.message})`);
  });
}

/** Parallel test workers would each download and build the same. */
async function buildInTurn(image: string, terminal: Terminal): Promise<void> {
  const lock = await takeTurn(terminal);
  try {
    if (!(await isBuilt(image))) await build(image, terminal);
  } finally {
    lock?.release();
  }
}

/** Without a lock where the user has no writable cache directory: builds side by side are only slower. */
async function takeTurn(terminal: Terminal): Promise<FolderLock | undefined> {
  for (let tries = 1; ; tries++) {
    try {
      return await FolderLock.acquire(cacheFolder('driver-image'), 'command');
    } catch (error) {
      if (!(error instanceof FolderLockedError)) return undefined;
      if (tries === 1) terminal.warn("waiting for another orrery command, which is building the driver's image");
    }
  }
}

async function build(image: string, terminal: Terminal): Promise<void> {
  terminal.warn(`building the image ${image}; only the first start needs this, and it may take a few minutes`);
  terminal.progress("gathering Orrery's files");
  const context = await imageContext(undefined, hostCas(terminal));
  // The engine may have the base images for another platform, and a builder of buildx may run on one.
  const platform = `--platform=linux/${(await engineFacts()).architecture}`;
  const flags = ['--force-rm', platform, `--build-arg=APT_OPTIONS=${aptTrustsHost}`, `--file=${dockerfilePath}`];
  const child = spawnDocker(['build', ...flags, `--tag=${image}`, '-'], 'pipe');
  // A build that fails early does not read its context, and says why in its output.
  child.stdin?.on('error', () => undefined).end(context);
  const output: string[] = [];
  const report = stepReporter(terminal);
  for (const input of [child.stdout, child.stderr] as Readable[])
    createInterface({ input }).on('line', (line) => {
      if (output.push(line) > linesKeptMax) output.shift();
      report(line);
    });
  await once(child, 'close');
  // The exit code is no proof: another host may have set the tag first, and a builder of buildx may keep the image to itself.
  if (!(await isBuilt(image))) throw new DockerError(output.join('\n'), buildProblem(output, process.platform));
}

/** A terminal shows the step with its latest line, and a log gets each step once. */
function stepReporter(terminal: Terminal): (line: string) => void {
  const reported = new Set<string>();
  let step = 'sending the files to the engine';
  return (line) => {
    const announced = stepOf(line);
    step = announced ?? step;
    if (terminal.isInteractive) terminal.progress(`${step}: ${line.trim()}`);
    else if (announced !== undefined && !reported.has(announced)) terminal.warn(announced);
    reported.add(step);
  };
}
