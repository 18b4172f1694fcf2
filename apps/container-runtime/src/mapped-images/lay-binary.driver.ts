import { chmod, constants, copyFile, mkdir, open, rm, stat } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import { CriError } from '@orrery/cri';
import { dynamicLoaderOf } from '@orrery/runtime';
import { resolveInRoot } from '../images/scoped-path.driver.ts';
import { shebangOf } from '../local-process/binary-format.ts';
import type { Build } from '../local-process/binary-watch.driver.ts';

/** A local binary for one container. */
export interface BinaryOrder {
  readonly build: Build;
  /** Why the root is empty, if it is. */
  readonly whyMissing: string | undefined;
}

/** What the container would run without the binary. */
export interface ImageProcess {
  readonly args: readonly string[];
  readonly env: readonly string[];
  readonly cwd: string;
}

const headBytes = 4096;
/** They start an image's program, and are not it. */
const wrapperName = /^((ba|da|a)?sh|busybox|env|tini(-static)?|dumb-init|catatonit|go-runner|gosu|su-exec)$/;

/**
 * Copies the binary over the image's program in a container's mounted `root`. A mount would keep the build from writing the file, and would follow
 * the image's link to a file that other programs share. `imageWords` are the image's entrypoint and command. Throws `CriError`.
 */
export async function layBinary(
  root: string,
  { build, whyMissing }: BinaryOrder,
  process: ImageProcess,
  imageWords: readonly string[],
): Promise<{ readonly process: ImageProcess; readonly notice: string }> {
  const {
    image,
    command: [binary = '', ...mappedArgs],
    env,
  } = build.mapping;
  const refuse = (why: string) => new CriError('unknown', `${binary} cannot run in image ${image}: ${why}`);
  const files = new ImageFiles(root, process);
  const [first = '', ...rest] = process.args;
  const emptiness = whyMissing === undefined ? '' : `; its root is empty: ${whyMissing}`;
  if (build.files.length > 1) throw refuse(`its argument ${build.files[1]} is a file of the host; map a single binary`);
  const head = await headOf(binary);
  const loader = dynamicLoaderOf(head) ?? shebangOf(head)[0];
  if (loader && !(await files.find(loader)))
    throw refuse(`it needs ${loader}, which the image lacks; link it statically (Go: CGO_ENABLED=0)${emptiness}`);
  if (emptiness && wrapperName.test(basename(first))) throw refuse(`the pod's command needs ${first}${emptiness}`);
  const program = emptiness ? files.placesOf(first)[0] : await files.programFor(basename(binary), imageWords);
  if (program === undefined)
    throw refuse(
      `the image has no program named ${basename(binary)}, and its entrypoint is a script, a wrapper or absent; name the binary as the program that it replaces`,
    );
  const target = await resolveInRoot(root, program, { followLast: false });
  await mkdir(dirname(target), { recursive: true });
  await rm(target, { force: true });
  await copyFile(binary, target, constants.COPYFILE_FICLONE);
  await chmod(target, 0o755);
  const args = (await files.find(first)) === program ? [first, ...mappedArgs, ...rest] : process.args;
  const kept = process.env.filter((variable) => !Object.hasOwn(env, variable.split('=', 1)[0] ?? ''));
  return {
    process: { ...process, args, env: [...kept, ...Object.entries(env).map((pair) => pair.join('='))] },
    notice: `orrery: ${program} is ${binary}${emptiness}\n`,
  };
}

/** Paths are the container's. */
class ImageFiles {
  constructor(
    private readonly root: string,
    private readonly process: ImageProcess,
  ) {}

  /** The program of that name, or else the entrypoint if that is a binary. */
  async programFor(name: string, imageWords: readonly string[]): Promise<string | undefined> {
    for (const word of [...this.process.args, ...imageWords, name, `./${name}`, `/${name}`]) {
      const path = basename(word) === name && (await this.find(word));
      if (path) return path;
    }
    const entrypoint = await this.find(imageWords[0] ?? '');
    if (entrypoint === undefined || wrapperName.test(basename(entrypoint))) return undefined;
    return shebangOf(await headOf(await this.onHost(entrypoint))).length > 0 ? undefined : entrypoint;
  }

  async find(word: string): Promise<string | undefined> {
    for (const path of this.placesOf(word)) {
      const stats = await stat(await this.onHost(path)).catch(() => undefined);
      if (stats?.isFile() && stats.mode & 0o111) return path;
    }
    return undefined;
  }

  /** As `execvp` searches. */
  placesOf(word: string): string[] {
    const { cwd, env } = this.process;
    const path = env.find((variable) => variable.startsWith('PATH='))?.slice('PATH='.length) ?? '';
    return (word.includes('/') ? [''] : path.split(':')).map((folder) => resolve('/', cwd, folder, word));
  }

  private onHost(path: string): Promise<string> {
    return resolveInRoot(this.root, path, { followLast: true });
  }
}

async function headOf(path: string): Promise<Buffer> {
  const file = await open(path);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(headBytes)).finally(() => file.close());
  return buffer.subarray(0, bytesRead);
}
