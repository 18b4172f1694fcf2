import { resolve } from 'node:path';
import {
  type ClusterSpec,
  checkModes,
  type FlagValues,
  fieldEntries,
  listed,
  specHeader,
  specOfFlags,
  withoutFields,
} from '@orrery/cluster/basics';
import type { Link } from './link.driver.ts';
import { sendText } from './link-files.driver.ts';
import type { FileNames } from './remote-arguments.ts';

/** The same path at each start, because the cluster remembers its flags. */
const containerPath = (flag: string): string => `/etc/orrery/${flag}`;

const fileFields = fieldEntries.filter(([, { kind }]) => kind.file);
const fileFlags = ['config', ...fileFields.map(([, { flag }]) => flag)];

/** The files of this host that the flags of `orrery up` name, now or in an earlier start. Each start reads them again, as a native one does. */
export class StartFiles {
  private constructor(
    /** Absolute, by flag. */
    readonly paths: Readonly<Record<string, string>>,
    private readonly contents: ReadonlyMap<string, string>,
    /** Of `--config`. */
    readonly written: ClusterSpec,
  ) {}

  /** Throws `UsageError`, also for a flag or field that the driver rejects. */
  static async read(given: FlagValues, remembered: Readonly<Record<string, string>> = {}): Promise<StartFiles> {
    const reset = [given.reset ?? []].flat().flatMap((list) => listed(String(list)));
    const paths = Object.fromEntries(
      fileFlags.flatMap((flag) => {
        const path = given[flag] ?? (reset.includes(flag) || reset.includes('all') ? undefined : remembered[flag]);
        return path ? [[flag, resolve(String(path))]] : [];
      }),
    );
    const typed = specOfFlags({ ...given, ...paths });
    checkModes(
      withoutFields(
        typed,
        fileFields.map(([field]) => field),
      ),
      ['docker'],
    );
    if (Object.keys(paths).length === 0) return new StartFiles(paths, new Map(), {});
    const { contentOf, selfContained } = await import('@orrery/cluster/user-files');
    const contained = selfContained(typed, '.');
    checkModes(contained, ['docker']);
    const contents = new Map(
      fileFields.flatMap(([field, { flag }]) => {
        const file = contained[field] as Parameters<typeof contentOf>[1] | undefined;
        return file ? [[flag, contentOf(field, file).toString()] as const] : [];
      }),
    );
    if (paths.config === undefined) return new StartFiles(paths, contents, {});
    const file = (await import('@orrery/cluster')).readSpec(paths.config);
    const written = selfContained(file.spec, '.');
    file.locating(typed, () => checkModes({ ...written, ...contained }, ['docker']));
    // The API's port is this host's matter.
    contents.set('config', JSON.stringify({ ...specHeader, ...withoutFields(written, ['port']) }, undefined, 2));
    return new StartFiles(paths, contents, written);
  }

  /** `given` with the paths of the container. */
  async send(link: Link, given: FlagValues, names: FileNames): Promise<FlagValues> {
    for (const [flag, content] of this.contents)
      await sendText(link, content, names.alias(containerPath(flag), this.paths[flag] ?? ''));
    const sent = [...this.contents.keys()].filter((flag) => given[flag]);
    return { ...given, ...Object.fromEntries(sent.map((flag) => [flag, containerPath(flag)])) };
  }
}
