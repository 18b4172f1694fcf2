import { existsSync, lstatSync, renameSync, statfsSync } from 'node:fs';
import { mkdir, rename } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { badRequest, serviceUnavailable } from '@orrery/api/objects';
import type { ClusterLayout } from '@orrery/cluster/basics';
import { whileContainersFrozen } from '@orrery/container-runtime';
import { type CopyOperation, podsOf, type Snapshot, type VolumeData } from '@orrery/control';
import { HostVolumes } from '@orrery/kubelet/host-volumes';
import { type Host, type RunOptions, systemProcesses, Turns } from '@orrery/runtime';
import { entriesOf } from '../../host/entries-of.driver.ts';
import { saveFinished, sourcesOf } from './node-sources.driver.ts';
import { unsavedVolumes } from './unsaved-volumes.ts';
import { copiesFolder, copyFolder, volumePlaces } from './volume-places.ts';

/** Of one snapshot: containers stand still while it is copied. */
const bytesMax = 10 * 2 ** 30;
/** Stays free for storage, which would otherwise reject writes during a copy that is bound to fail. */
const reserveBytes = 64 * 2 ** 20;

interface Parts {
  readonly layout: ClusterLayout;
  readonly nodes: readonly string[];
  readonly host: Host;
  /** Of a node whose runtime does not run. */
  removePods(node: string): Promise<void>;
}

/** The volumes of the nodes on this host. */
export class NodeVolumeData implements VolumeData {
  private readonly root: string;
  /** The retry of a restore that has timed out waits for the first attempt. */
  private readonly installs = new Turns();

  constructor(private readonly parts: Parts) {
    this.root = parts.layout.root;
  }

  async save(id: string, operation: CopyOperation, take: () => Promise<Snapshot>): Promise<Snapshot> {
    const { layout, nodes } = this.parts;
    const folder = copyFolder(this.root, 'saved', id);
    const sources = nodes.flatMap((node) => sourcesOf(layout, node, join(folder, node)));
    const sizeOf = (inMemory: boolean) =>
      this.sizeOf(sources.flatMap(({ from, isInMemory = false }) => (isInMemory === inMemory ? from : [])));
    const [bytes, memoryBytes] = await Promise.all([sizeOf(false), sizeOf(true)]);
    if (bytes > bytesMax)
      throw badRequest(`the volumes hold ${mebibytes(bytes)}, and a snapshot takes at most ${mebibytes(bytesMax)}`);
    const copy = this.copier(bytes + memoryBytes, operation);
    for (const node of nodes)
      for (const name of Object.keys(volumePlaces(layout, node)))
        await mkdir(join(folder, node, name), { recursive: true });
    operation.describe('the containers to freeze');
    const runtimes = nodes.map((node) => layout.node(node).runtime);
    const result = await whileContainersFrozen(runtimes, operation.signal, async () => {
      const taken = await take();
      // A loop device has a cache of its own.
      if (nodes.some((node) => hasFiles(volumePlaces(layout, node).volumes))) await this.run('sync', []);
      for (const { from, to } of sources) await copy(from, to);
      return taken;
    });
    const pods = podsOf(result);
    for (const node of nodes) await saveFinished(layout, node, join(folder, node), pods);
    await this.run('sync', ['-f', folder]);
    return result;
  }

  async stage(id: string, operation: CopyOperation): Promise<void> {
    const [saved, staged] = [copyFolder(this.root, 'saved', id), copyFolder(this.root, 'staged', id)];
    if (!existsSync(saved)) throw badRequest(`the volumes of this snapshot are missing: there is no ${saved}`);
    const [had, has] = [entriesOf(saved).join(', '), this.parts.nodes.toSorted().join(', ')];
    if (had !== has) throw badRequest(`the snapshot has the volumes of ${had}, but the cluster's nodes are ${has}`);
    const draft = `${staged}.new`;
    await this.removeTree(draft);
    await this.copier(await this.sizeOf([saved]), operation)(saved, draft);
    await this.removeTree(staged);
    await rename(draft, staged);
    await this.run('sync', ['-f', staged]);
  }

  install(id: string): Promise<void> {
    return this.installs.take('', async () => {
      const staged = copyFolder(this.root, 'staged', id);
      const outcomes = await Promise.allSettled(
        this.parts.nodes.map((node) => this.installOn(node, join(staged, node))),
      );
      for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
      await this.discardStaged();
    });
  }

  /** What the snapshot leaves out. */
  warningsOf(snapshot: Snapshot): string[] {
    const { layout, nodes } = this.parts;
    const isOwnPath = (path: string) =>
      nodes.some((node) => existsSync(join(volumePlaces(layout, node)['host-paths'], path)));
    return unsavedVolumes(snapshot, isOwnPath);
  }

  async list(): Promise<string[]> {
    return entriesOf(copiesFolder(this.root, 'saved')).filter((name) => !name.startsWith('.'));
  }

  remove(id: string): Promise<void> {
    return this.removeTree(copyFolder(this.root, 'saved', id));
  }

  discardStaged(): Promise<void> {
    return this.removeTree(copiesFolder(this.root, 'staged'));
  }

  /** A directory that the staged copy lacks was moved by an earlier attempt. */
  private async installOn(node: string, staged: string): Promise<void> {
    const { layout, host, removePods } = this.parts;
    await removePods(node);
    await new HostVolumes(host.processes && { processes: host.processes }).unmount(layout.node(node).pods);
    for (const [name, place] of Object.entries(volumePlaces(layout, node))) {
      if (!existsSync(join(staged, name))) continue;
      await mkdir(dirname(place), { recursive: true });
      // In one step: a log collector that saw a finished container's log vanish would collect it again.
      const replaced = join(staged, `${name}.replaced`);
      await this.removeTree(replaced);
      if (existsSync(place)) renameSync(place, replaced);
      renameSync(join(staged, name), place);
    }
  }

  /** For so many bytes in all. Where they do not fit, only reflinks will do. */
  private copier(bytes: number, operation: CopyOperation): (from: string, to: string) => Promise<void> {
    const { bavail, bsize } = statfsSync(this.root);
    const fits = bytes + reserveBytes <= bavail * bsize;
    const { signal } = operation;
    return async (from, to) => {
      operation.describe(`the volumes to be copied (${mebibytes(bytes)})`);
      await mkdir(dirname(to), { recursive: true });
      await this.run('cp', ['-axT', `--reflink=${fits ? 'auto' : 'always'}`, from, to], { signal }).catch(
        (error: unknown) => {
          signal.throwIfAborted();
          if (fits) throw error;
          throw serviceUnavailable(
            `the disk is too full to copy the volumes: ${mebibytes(bytes + reserveBytes)} are needed, and ${mebibytes(bavail * bsize)} free`,
          );
        },
      );
    };
  }

  /** `du` fails when a file vanishes meanwhile, and still prints the total. */
  private async sizeOf(paths: readonly string[]): Promise<number> {
    const { stdout } = await this.processes.run('du', ['-csxB1', '--files0-from=-'], { input: paths.join('\0') });
    return Number.parseInt(stdout.trim().split('\n').at(-1) ?? '', 10) || 0;
  }

  private async removeTree(path: string): Promise<void> {
    if (existsSync(path)) await this.run('rm', ['-rf', '--one-file-system', path]);
  }

  private async run(command: string, args: readonly string[], options?: RunOptions): Promise<void> {
    const { exitCode, stderr } = await this.processes.run(command, args, options);
    if (exitCode !== 0) throw serviceUnavailable(stderr.trim().split('\n')[0] || `${command} exited with ${exitCode}`);
  }

  private get processes() {
    return this.parts.host.processes ?? systemProcesses;
  }
}

function hasFiles(folder: string): boolean {
  return entriesOf(folder).some((name) => lstatSync(join(folder, name)).isFile());
}

function mebibytes(bytes: number): string {
  return `${Math.ceil(bytes / 2 ** 20)} MiB`;
}
