import { type FlagValues, flagWords } from '@orrery/cluster/basics';
import { containerRoot } from '../../channels/container-link/container-layout.ts';
import { runtimeOptionsFile } from '../../data-directory/initial-snapshot.ts';
import { namingDockerDisk } from './engine-problems.ts';

/** The words of a command in the container, for the cluster that has `name` there. No value can be taken for a flag. */
export function remoteArguments(
  command: string,
  name: string | undefined,
  flags: FlagValues,
  operands: readonly string[] = [],
): string[] {
  // Without either, an ephemeral cluster would get a temporary directory, outside the volume.
  const data = name === undefined && flags.ephemeral ? containerRoot(name) : undefined;
  const words = flagWords({ ...flags, data, name });
  return [...command.split(' '), ...words, ...(operands.length > 0 ? ['--', ...operands] : [])];
}

/** The names that this host's files have in the container, by which messages get the user's names back. */
export class FileNames {
  private readonly names = new Map<string, string>();

  /** `directory` is in the container, and no other text contains its name. The cluster has `name` there, and its data directory `root` here. */
  constructor(
    private readonly directory: string,
    private readonly cluster?: { readonly name?: string | undefined; readonly root: string },
  ) {}

  /** A new path in the container. It keeps the extension, by which some commands choose a format. */
  add(hostName: string): string {
    const base = hostName.replace(/^.*[\\/](?=.)/s, '').replace(/[^\w.-]|^\.+/g, '_');
    return this.alias(`${this.directory}/${this.names.size}-${base.slice(-100)}`, hostName);
  }

  alias(containerPath: string, hostName: string): string {
    this.names.set(containerPath, hostName);
    return containerPath;
  }

  get isEmpty(): boolean {
    return this.names.size === 0;
  }

  /** `spelled` gives a name as the text has it, such as inside a JSON string. */
  translate(text: string, spelled = (name: string) => name): string {
    return [...this.names].reduce((result, [path, name]) => result.replaceAll(path, () => spelled(name)), text);
  }

  /** The same for an error or a warning, which may also name the cluster's own files. Most of those are not on this host. */
  translateMessage(text: string, spelled = (name: string) => name): string {
    if (!this.cluster) return this.translate(text, spelled);
    const { name, root } = this.cluster;
    const paths = new RegExp(
      `(?<![\\w.-])${containerRoot(name).replaceAll('.', '\\.')}(/[^\\s'",;:)]+)?(?![\\w-])`,
      'g',
    );
    const named = text.replace(paths, (_, below = '') =>
      ['', '/kubeconfig', `/${runtimeOptionsFile}`].includes(below)
        ? `${spelled(root)}${below}`
        : `${below.slice(1)} in the cluster's Docker volume`,
    );
    return this.translate(namingDockerDisk(named), spelled);
  }
}
