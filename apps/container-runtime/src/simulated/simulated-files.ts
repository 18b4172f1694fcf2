import { posix } from 'node:path';
import { permissionBits, readFileAccess } from '@orrery/api/simulation';
import type * as cri from '@orrery/proto/cri';
import type { SandboxRecord } from '../cri-service/records.ts';
import { type HostFolder, pathOnDisk, type RealFile } from './host-folder.ts';
import type { KeptView } from './kept-view.ts';
import { type Absence, NotUnderstood, type ShellFiles } from './shell/shell-world.ts';

/** Of what one container writes; a script that writes more is not understood. */
const filesMax = 256;
const fileBytesMax = 256 * 1024;

/** Where programs are installed, and where they leave marker files, sockets and PID files. */
const programDirectories = /^\/(tmp|run|var|opt|usr|s?bin|lib|home|srv|app)(\/|$)/;
/** Every real container has files there. */
const kernelDirectories = /^\/(proc|sys|dev)(\/|$)/;
const baseDirectories = ['/', '/bin', '/dev', '/etc', '/run', '/tmp', '/usr', '/var'];
/** A disk in memory has no empty directories, so `mkdir` leaves this file, which no script sees. */
const directoryMarker = '..directory';

/** What the containers of one pod know of each other. */
export interface PodEffects {
  /** One of them has run a program whose effects are not simulated. */
  hasUnknownWrites: boolean;
  /** It has files, a running script or timers, none of which its status shows. */
  hasState?: boolean;
}

interface Place {
  /** `payload`: the kubelet has written all of it. `pod`: an emptyDir, or a file that the kubelet reads. `shared`: a PVC or hostPath. */
  readonly kind: 'payload' | 'pod' | 'shared';
  readonly isReadOnly: boolean;
  /** On the volumes' disk, where it is there. */
  readonly path: string | undefined;
  /** Other containers see what is written there. */
  readonly keepsWrites: boolean;
  /** On the node, for a PV or hostPath whose files outlive the pod. */
  readonly keptPath: string | undefined;
}

/** The files of a simulated container: what is mounted, what its scripts have written, and three files of /etc. */
export class SimulatedFiles implements ShellFiles {
  /** By absolute path. A file that is on the volumes' disk is here without content, to count it. */
  private readonly written = new Map<string, Uint8Array | 'onDisk' | 'directory' | 'removed' | 'unknown'>();
  private hasUnknownWrites = false;

  constructor(
    private readonly config: Pick<cri.ContainerConfig, 'mounts'> & Partial<cri.ContainerConfig>,
    private readonly sandbox: SandboxRecord,
    private readonly volumes: HostFolder | undefined,
    private readonly pod: PodEffects,
    private readonly onWrite?: () => void,
    readonly kept?: KeptView,
  ) {}

  /** Whether a local binary shares one of its volumes. */
  get hasRealFiles(): boolean {
    return this.mounts.some(({ containerPath }) => this.withRealFile(containerPath, () => true));
  }

  private get mounts(): readonly cri.Mount[] {
    return this.config.mounts;
  }

  /** With whom a written file goes. `host`: a local binary shares it, and no restore touches it. */
  ownerOf(path: string): 'container' | 'pod' | 'host' {
    if (this.withRealFile(path, () => true)) return 'host';
    return this.placeOf(path)?.kind === 'pod' ? 'pod' : 'container';
  }

  isReadOnly(path: string): boolean {
    const isOfRoot = this.config.linux?.securityContext?.readonlyRootfs === true && !kernelDirectories.test(path);
    return this.placeOf(path)?.isReadOnly ?? isOfRoot;
  }

  denies(access: keyof typeof permissionBits, path: string): boolean {
    if (this.placeOf(path)?.kind !== 'payload') return false;
    const [nearest] = Object.entries(readFileAccess(this.config.annotations ?? {}) ?? {})
      .filter(([at]) => path === at || path.startsWith(`${at}/`))
      .sort(([a], [b]) => b.length - a.length);
    return nearest !== undefined && (nearest[1] & permissionBits[access]) === 0;
  }

  async read(path: string): Promise<Uint8Array | undefined> {
    const own = this.written.get(path);
    if (own instanceof Uint8Array) return own;
    const { path: onDisk, keptPath } = this.placeOf(path) ?? {};
    if (keptPath !== undefined) return own === 'unknown' ? undefined : this.kept?.read(keptPath);
    const isFile = onDisk !== undefined && (await this.namesOnDisk(onDisk)).length === 0;
    const content = isFile ? await this.volumes?.disk.readFile(onDisk).catch(() => undefined) : undefined;
    const text = content || own ? undefined : etcFile(path, this.sandbox);
    return text === undefined ? content : new TextEncoder().encode(text);
  }

  async list(path: string): Promise<readonly string[] | undefined> {
    const own = [...this.written].flatMap(([name, state]) => (state === 'removed' || state === 'onDisk' ? [] : [name]));
    const known = [...baseDirectories, ...this.mounts.map(({ containerPath }) => containerPath), ...own];
    const start = path === '/' ? path : `${path}/`;
    const below = known.flatMap((name) => (name.startsWith(start) && name.slice(start.length).split('/')[0]) || []);
    const place = this.placeOf(path);
    const onDisk = await this.namesOnDisk(place?.path);
    // A kubelet in another process writes a payload as upstream's does, with `..data` and a dated directory.
    const shown = onDisk.filter((name) =>
      place?.kind === 'payload' ? !name.startsWith('..') : name !== directoryMarker,
    );
    const kept = place?.keptPath === undefined ? undefined : await this.kept?.list(place.keptPath);
    const names = [...new Set([...below, ...shown, ...(kept ?? [])])].sort();
    if (kept || below.length + onDisk.length > 0 || this.withRealFile(path, (file) => file.kind()) === 'folder')
      return names;
    return known.includes(path) && this.written.get(path) !== 'unknown' && !(await this.read(path)) ? [] : undefined;
  }

  absence(path: string): Absence {
    const own = this.written.get(path);
    if (own === 'removed' || own === 'unknown') return own === 'removed' ? 'missing' : 'unknown';
    const kind = this.placeOf(path)?.kind;
    if (kind === 'payload') return 'missing';
    if (kind !== undefined && this.pod.hasUnknownWrites) return 'unknown';
    if (kind !== undefined) return this.placeOf(path)?.keepsWrites ? 'missing' : 'shared';
    const mayExist = kernelDirectories.test(path) || (this.hasUnknownWrites && programDirectories.test(path));
    return mayExist ? 'unknown' : 'image';
  }

  async write(path: string, content: Uint8Array): Promise<boolean> {
    if (content.length > fileBytesMax) throw new NotUnderstood('a large file');
    const place = this.placeOf(path);
    if (this.isReadOnly(path)) return false;
    if (place?.keptPath !== undefined) return this.keep(path, place.keptPath, 'file', content).then(() => true);
    const onDisk = place?.keepsWrites ? place.path : undefined;
    this.note(path, onDisk === undefined ? content : 'onDisk');
    if (onDisk === undefined) return true;
    if (await this.list(path)) throw new NotUnderstood(`writing to the directory ${path}`);
    if (await this.read(posix.dirname(path))) throw new NotUnderstood(`writing ${path}`);
    await this.volumes?.disk.writeFile(onDisk, content).catch((cause: unknown) => {
      throw new NotUnderstood(`writing ${path}`, { cause });
    });
    return true;
  }

  async makeDirectory(path: string): Promise<void> {
    const place = this.placeOf(path);
    if (place?.keptPath !== undefined && !place.isReadOnly)
      return (await this.read(path)) ? undefined : this.keep(path, place.keptPath, 'directory');
    this.note(path, 'directory');
    if (place?.isReadOnly || !place?.keepsWrites) return;
    if (this.withRealFile(path, () => true)) this.withRealFile(path, (file) => file.makeDirectory());
    else if (!(await this.read(path)))
      await this.volumes?.disk.writeFile(`${place.path}/${directoryMarker}`, new Uint8Array()).catch(() => {});
  }

  async remove(path: string): Promise<void> {
    const place = this.placeOf(path);
    if (place?.isReadOnly || this.mounts.some(({ containerPath }) => containerPath === path)) return;
    for (const name of this.written.keys()) if (name.startsWith(`${path}/`)) this.written.set(name, 'removed');
    this.note(path, 'removed');
    if (place?.keptPath !== undefined) await this.kept?.write(place.keptPath, 'removed');
    if (place?.keepsWrites && place.path !== undefined) await this.volumes?.disk.remove(place.path).catch(() => {});
  }

  markUnknownWrites(path?: string): void {
    if (path !== undefined) this.note(path, 'unknown');
    this.hasUnknownWrites ||= path === undefined;
    this.pod.hasUnknownWrites ||= path === undefined || this.placeOf(path) !== undefined;
  }

  private async keep(path: string, keptPath: string, kind: 'file' | 'directory', content?: Uint8Array): Promise<void> {
    this.note(path, 'onDisk');
    await this.kept?.write(keptPath, kind, content);
    this.onWrite?.();
  }

  private note(path: string, state: NonNullable<ReturnType<typeof this.written.get>>): void {
    if (this.written.size >= filesMax && !this.written.has(path)) throw new NotUnderstood('too many files');
    this.written.set(path, state);
    this.pod.hasState = true;
    this.onWrite?.();
  }

  private withRealFile<T>(path: string, work: (file: RealFile) => T): T | undefined {
    const onDisk = this.placeOf(path)?.path;
    const file = onDisk === undefined ? undefined : this.volumes?.disk.realFile?.(onDisk);
    try {
      return file && work(file);
    } catch (cause) {
      throw new NotUnderstood(`access to ${path}`, { cause });
    }
  }

  private async namesOnDisk(path: string | undefined): Promise<readonly string[]> {
    return (path !== undefined && (await this.volumes?.disk.list(path).catch(() => []))) || [];
  }

  private placeOf(path: string): Place | undefined {
    const [mount] = this.mounts
      .map((found) => ({ ...found, at: posix.resolve('/', found.containerPath) }))
      .filter(({ at }) => path === at || path.startsWith(`${at}/`))
      .sort((a, b) => b.at.length - a.at.length);
    if (mount === undefined) return undefined;
    const plugin = /\/kubernetes\.io~([^/]+)/.exec(mount.hostPath)?.[1] ?? 'empty-dir';
    const isPayload = /^(configmap|secret|projected|downward-api)$/.test(plugin);
    const inVolume = path.slice(mount.at.length);
    const below = isPayload ? inVolume.replace(/^\/\.\.data(?=\/|$)/, '') : inVolume;
    const onDisk = this.volumes && pathOnDisk(this.volumes, mount.hostPath + below);
    const kind = isPayload ? 'payload' : onDisk !== undefined && plugin === 'empty-dir' ? 'pod' : 'shared';
    const keepsWrites = kind === 'pod' || (onDisk !== undefined && this.volumes?.disk.realFile?.(onDisk) !== undefined);
    const isKept = this.kept && this.volumes && !mount.image && !mount.hostPath.startsWith(this.volumes.folder);
    const keptPath = isKept ? posix.resolve('/', mount.hostPath + below) : undefined;
    return { kind, isReadOnly: isPayload || mount.readonly, path: onDisk, keepsWrites, keptPath };
  }
}

export function hostnameOf({ config }: SandboxRecord): string {
  return config.hostname || config.metadata?.name || '';
}

function etcFile(path: string, sandbox: SandboxRecord): string | undefined {
  if (path === '/etc/hostname') return `${hostnameOf(sandbox)}\n`;
  if (path === '/etc/hosts') return `127.0.0.1\tlocalhost\n${sandbox.ips[0] ?? '127.0.0.1'}\t${hostnameOf(sandbox)}\n`;
  if (path !== '/etc/resolv.conf') return undefined;
  const { servers = [], searches = [], options = [] } = sandbox.config.dnsConfig ?? {};
  const lines = servers.map((server) => `nameserver ${server}`);
  if (searches.length > 0) lines.push(`search ${searches.join(' ')}`);
  if (options.length > 0) lines.push(`options ${options.join(' ')}`);
  return lines.map((line) => `${line}\n`).join('');
}
