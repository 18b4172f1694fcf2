import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import { CriError, parseImageReference } from '@orrery/cri';
import { CommandNotFoundError, systemProcesses } from '@orrery/runtime';
import { oneOf } from '../../command-line/option-values.ts';
import { sudoCaller } from '../../host/sudo.driver.ts';
import { CommandError } from '../../terminal/terminal.ts';

/** In the order in which they are tried. */
export const engines = ['docker', 'podman'] as const;
export type Engine = (typeof engines)[number];

const errorLinesMax = 5;

/** For `--from`. Throws `UsageError`. */
export function chosenEngines(from: string | undefined): readonly Engine[] {
  return from === undefined ? engines : [oneOf<Engine>('from', from, engines)];
}

/** Gives `work` a temporary archive of the image, from the first of the engines that has it. Throws `UsageError` for a bad name. */
export async function withSavedImage<T>(
  image: string,
  candidates: readonly Engine[],
  work: (archive: string) => Promise<T>,
): Promise<T> {
  const tagged = withTag(image);
  await using folder = await mkdtempDisposable(join(tmpdir(), 'orrery-image-'));
  const reasons: string[] = [];
  for (const engine of candidates) {
    const archive = join(folder.path, `${engine}.tar`);
    const reason = await save(engine, tagged, archive);
    if (reason === undefined) return await work(archive);
    reasons.push(`${engine}: ${reason}`);
  }
  throw new CommandError([`cannot load the image ${tagged}`, ...reasons].join('\n  '));
}

/** Without a tag, `docker save` takes all tags. A valid name also cannot be mistaken for a flag. */
function withTag(image: string): string {
  try {
    const { tag, digest } = parseImageReference(image);
    if (digest !== undefined || /^(sha256:[\da-f]+|[\da-f]{64})$/.test(image))
      throw new UsageError(`${image} would be saved without a name: tag the image, and load that tag`);
    return image.endsWith(`:${tag}`) ? image : `${image}:${tag}`;
  } catch (cause) {
    if (!(cause instanceof CriError)) throw cause;
    throw new UsageError(`${JSON.stringify(image)} is neither a file nor a valid image name`, { cause });
  }
}

/** The result is why it failed. Through standard output, because a Docker installed as a snap cannot write to our directories. */
async function save(engine: Engine, image: string, archive: string): Promise<string | undefined> {
  const errors: string[] = [];
  try {
    const child = await systemProcesses.spawn(engine, ['save', '--', image], {
      stdout: { file: archive },
      stderr: (line) => {
        if (errors.push(line) > errorLinesMax) errors.shift();
      },
    });
    const exit = await child.exited;
    if (exit.kind === 'exited' && exit.exitCode === 0) return undefined;
    return explained(engine, errors.join(' ').trim() || `${engine} save failed without a message`);
  } catch (error) {
    if (error instanceof CommandNotFoundError) return 'not installed';
    throw error;
  }
}

function explained(engine: Engine, message: string): string {
  if (/no such image|reference does not exist|image not known/i.test(message)) {
    const isOthers = engine === 'podman' && sudoCaller() !== undefined;
    return isOthers ? "no such image among root's; run podman save without sudo, and load that file" : 'no such image';
  }
  if (engine === 'docker' && /permission denied/i.test(message))
    return `permission denied; use sudo, or join the docker group (${message})`;
  return message;
}
