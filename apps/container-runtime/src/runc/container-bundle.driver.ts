import { chmod, chown, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { CriError, mountPropagations } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import type { Processes } from '@orrery/runtime';
import { unmappedIdProblem } from '@orrery/runtime';
import { type ContainerEdits, cdiEdits } from '../devices/cdi.driver.ts';
import { deviceNodes } from '../devices/device-nodes.driver.ts';
import { exists } from '../files/exists.driver.ts';
import { resolveInRoot } from '../images/scoped-path.driver.ts';
import { type BinaryOrder, layBinary } from '../mapped-images/lay-binary.driver.ts';
import { stagedPath, stagedRoot, withMappedMounts } from '../mounts/mapped-mounts.ts';
import {
  mountOverlay,
  mustBeShared,
  mustRun,
  type OverlayMount,
  overlayOptions,
  unmount,
} from '../mounts/mounts.driver.ts';
import { confinementOf } from '../security/confinement.driver.ts';
import { type IdRanges, idRangesOf } from '../security/user-namespace.ts';
import { containerCapabilities } from './capabilities.ts';
import type { Runc } from './container-process.driver.ts';
import { type ImageUser, resolveUser } from './image-user.driver.ts';
import { createImageVolumes } from './image-volumes.driver.ts';
import { type OciSpec, ociSpec, type SpecDevice, type SpecInput } from './oci-spec.ts';

export interface BundleOrder extends Omit<SpecInput, 'rootfs' | 'user' | 'devices' | 'confinement' | 'edits'> {
  /** Folders of the image, the lowest first. */
  readonly layers: readonly string[];
  /** The same for each mount of an image. */
  readonly mountedLayers: ReadonlyMap<cri.Mount, readonly string[]>;
  readonly runc: Runc;
  readonly binary?: BinaryOrder | undefined;
  readonly cdiFolders: readonly string[] | undefined;
}

/** How a container is run. */
export interface Launch {
  readonly runc: Runc;
  readonly wrapper?: readonly string[];
}

/** A container's folder: its root file system, the images that it mounts, and its OCI specification. */
export class ContainerBundle {
  private readonly specPath: string;

  constructor(
    readonly folder: string,
    private readonly processes: Processes,
  ) {
    this.specPath = join(folder, 'bundle', 'config.json');
  }

  /** Resolves with the user that the container runs as. After a failure, `remove` clears what is there. */
  async create(order: BundleOrder): Promise<ImageUser> {
    const { container, image, limits, runc } = order;
    const { config } = container;
    const security = config.linux?.securityContext;
    const confinement = await confinementOf(
      security,
      containerCapabilities(security, limits.capabilities),
      this.processes,
    );
    const label = confinement.selinux?.files;
    const root = await this.mountLayers(this.folder, order.layers, label);
    const user = await resolveUser(root.target, image.config?.User ?? '', security);
    const problem = unmappedIdProblem(user.uid, user.gid, ...user.supplementalGroups);
    if (problem) throw new CriError('unknown', problem);
    const mounts: cri.Mount[] = [];
    for (const mount of config.mounts) {
      const layers = order.mountedLayers.get(mount);
      mounts.push(await (layers ? this.imageMount(mount, mounts.length, layers, label) : this.hostMount(mount, label)));
    }
    const ranges = idRangesOf(order.sandbox.config);
    const volumes = { image, root: root.target, folder: join(this.folder, 'volumes'), taken: config.mounts };
    const uidMappings = ranges ? [ranges.uids] : [];
    for (const volume of await createImageVolumes(this.processes, volumes))
      mounts.push({ ...(await this.hostMount(volume, label)), uidMappings });
    const edits = await cdiEdits(
      config.CDIDevices.map(({ name }) => name),
      order.cdiFolders,
    );
    const input = {
      ...order,
      container: { ...container, config: { ...config, mounts } },
      rootfs: ranges ? stagedRoot : root.target,
      devices: await devicesOf(config, edits, security?.privileged === true && !ranges),
      user,
      confinement,
      edits,
    };
    const process = order.binary && (await this.withBinary(order.binary, input, root.target));
    const { spec, wrapper } = ranges ? await this.mapped(input, root, ranges) : { spec: ociSpec(input), wrapper: [] };
    Object.assign(spec.process, process);
    if (spec.process.args.length === 0) throw new CriError('unknown', 'failed to generate spec: no command specified');
    await Promise.all([
      writeFile(this.specPath, JSON.stringify(spec)),
      writeFile(join(this.folder, 'cgroup'), order.cgroupsPath),
      writeFile(join(this.folder, 'launch.json'), JSON.stringify({ runc, wrapper } satisfies Launch)),
    ]);
    return user;
  }

  /** `undefined` for a half-made container, and for one of a release that had only the default runtime. */
  async launch(): Promise<Launch | undefined> {
    const text = await this.read('launch.json');
    return text ? (JSON.parse(text) as Launch) : undefined;
  }

  /** Empty for a half-made container. */
  cgroup(): Promise<string> {
    return this.read('cgroup');
  }

  /** For a container that has not been started. */
  async changeResources(resources: object): Promise<void> {
    const spec = JSON.parse(await readFile(this.specPath, 'utf8')) as OciSpec;
    Object.assign(spec.linux.resources, resources);
    await writeFile(this.specPath, JSON.stringify(spec));
  }

  async remove(): Promise<void> {
    const images = join(this.folder, 'images');
    const folders = [this.folder, ...(await readdir(images).catch(() => [])).map((name) => join(images, name))];
    await unmount(this.processes, ...folders.map(rootOf));
    await rm(this.folder, { recursive: true, force: true });
  }

  /** The container's log begins with what was replaced. */
  private async withBinary(binary: BinaryOrder, input: SpecInput, root: string) {
    const { Entrypoint, Cmd } = input.image.config ?? {};
    const { process, notice } = await layBinary(root, binary, ociSpec(input).process, [
      ...(Entrypoint ?? []),
      ...(Cmd ?? []),
    ]);
    await writeFile(join(this.folder, 'stderr'), notice);
    return process;
  }

  private async mountLayers(
    folder: string,
    lower: readonly string[],
    label: string | undefined,
  ): Promise<OverlayMount> {
    const overlay = { lower, upper: join(folder, 'upper'), work: join(folder, 'work'), target: rootOf(folder), label };
    for (const path of [overlay.upper, overlay.work, overlay.target]) await mkdir(path, { recursive: true });
    // The container sees this mode as that of `/`, whatever the umask was.
    await chmod(overlay.upper, 0o755);
    await mountOverlay(this.processes, overlay);
    return overlay;
  }

  private async imageMount(
    mount: cri.Mount,
    index: number,
    layers: readonly string[],
    label: string | undefined,
  ): Promise<cri.Mount> {
    const { target } = await this.mountLayers(join(this.folder, 'images', String(index)), layers, label);
    const hostPath = await resolveInRoot(target, mount.imageSubPath, { followLast: true });
    if (!(await exists(hostPath)))
      throw new CriError('unknown', `ImageVolumeMountFailed: the image has no subpath "${mount.imageSubPath}"`);
    // Overlays cannot be id-mapped.
    return { ...mount, hostPath, readonly: true, uidMappings: [] };
  }

  private async hostMount(mount: cri.Mount, label: string | undefined): Promise<cri.Mount> {
    const { hostPath } = mount;
    // As containerd: a mount of what does not exist is a mount of an empty folder.
    if (!(await exists(hostPath))) await mkdir(hostPath, { recursive: true });
    if (mount.propagation === mountPropagations.bidirectional) await mustBeShared(hostPath);
    if (label && mount.selinuxRelabel) await mustRun(this.processes, 'chcon', ['-R', '--', label, hostPath]);
    return mount;
  }

  /** In a user namespace the shim mounts everything anew. */
  private async mapped(input: SpecInput, root: OverlayMount, { uids, gids }: IdRanges) {
    await unmount(this.processes, root.target);
    await chown(root.upper, uids.hostId, gids.hostId);
    // `runc exec` wants to find the root's path outside of the shim too.
    await mkdir(stagedRoot, { recursive: true });
    const spec = ociSpec(input);
    const asked = input.container.config.mounts.filter(({ uidMappings }) => uidMappings.length > 0);
    const mapped = new Set([...Object.values(input.podFiles), ...asked.map(({ hostPath }) => hostPath)]);
    const binds = spec.mounts.filter(({ type }) => type === 'bind');
    const mounts = spec.mounts.map((mount) =>
      binds.includes(mount) ? { ...mount, source: stagedPath(binds.indexOf(mount)) } : mount,
    );
    const sources = binds.map(({ source }) => ({ path: source, mapped: mapped.has(source) }));
    return {
      spec: { ...spec, mounts },
      wrapper: withMappedMounts(input.namespaces.user ?? '', overlayOptions(root), sources),
    };
  }

  private read(name: string): Promise<string> {
    return readFile(join(this.folder, name), 'utf8').catch(() => '');
  }
}

function rootOf(folder: string): string {
  return join(folder, 'bundle', 'rootfs');
}

async function devicesOf(
  config: cri.ContainerConfig,
  edits: readonly ContainerEdits[],
  all: boolean,
): Promise<SpecDevice[]> {
  const wanted = [
    ...(all ? [{ hostPath: '/dev', containerPath: '/dev', permissions: '' }] : []),
    ...config.devices,
    ...edits
      .flatMap((edit) => edit.deviceNodes ?? [])
      .map(({ path, hostPath = path, permissions = '' }) => ({ hostPath, containerPath: path, permissions })),
  ];
  const devices = (await Promise.all(wanted.map(deviceNodes))).flat();
  return [...new Map(devices.map((device) => [device.path, device])).values()];
}
