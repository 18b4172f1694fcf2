import { isReachable } from '@orrery/api/objects';
import { Turns } from '@orrery/runtime';
import type { PathKind } from '../volume-driver.ts';
import { inStep, VolumeStepError } from '../volume-error.ts';
import {
  applyFsGroup,
  isBlock,
  nameOf,
  type VolumeOrder,
  type VolumePlugin,
  type VolumeTools,
} from '../volume-plugin.ts';
import { hostAdvice } from './host-path.ts';

/** A folder or a disk of one node, behind a claim. */
export function localPlugin({ driver, folders, node, events }: VolumeTools): VolumePlugin {
  const turns = new Turns();

  /** Only the first pod's `fsGroup` is applied: a later one would lock out the pods that run. Uses are files, so that they outlast the kubelet. */
  async function join(order: VolumeOrder, source: string, path: string, readOnly: boolean): Promise<void> {
    const { pod } = order;
    const uses = async (uid: string) => (await driver.kindOf(folders.localVolumeUse(uid, source))) !== 'missing';
    if (await uses(pod.metadata.uid)) return;
    const { fsGroup } = pod.spec.securityContext ?? {};
    const others = fsGroup === undefined ? [] : await Promise.all((await driver.list(folders.pods())).map(uses));
    const group = others.includes(true) ? await driver.mounter?.groupOf(path) : undefined;
    if (group === undefined && !readOnly) await applyFsGroup(driver, order, path);
    if (group !== undefined && group !== fsGroup) {
      const message = `The requested fsGroup is ${fsGroup}, but the volume ${nameOf(order)} has GID ${group}. The volume may not be shareable.`;
      events.event(pod, 'Warning', 'AlreadyMountedVolume', message);
    }
    await driver.writeFile(folders.localVolumeUse(pod.metadata.uid, source), new Uint8Array(), 0o600);
  }

  /** A folder is used where it is, unless it is to have options. */
  async function mounted(order: VolumeOrder, source: string, isDisk: boolean): Promise<string> {
    const { local, mountOptions = [] } = order.claimed?.volume.spec ?? {};
    if (driver.mounter === undefined || (!isDisk && mountOptions.length === 0)) return source;
    const target = folders.volume(order.pod.metadata.uid, 'local-volume', nameOf(order));
    const type = isDisk ? local?.fsType || 'ext4' : 'none';
    if (isDisk && !order.claimed?.readOnly) await driver.mounter.formatIfBlank(source, type);
    await driver.mounter.mount(
      { source, target, type, options: isDisk ? mountOptions : ['bind', 'slave', ...mountOptions] },
      order.signal,
    );
    return target;
  }

  return {
    name: 'kubernetes.io/local-volume',
    matches: ({ claimed }) => claimed?.volume.spec.local !== undefined,
    async setUp(order) {
      const { volume } = order.claimed ?? {};
      if (volume && !isReachable(volume, node.lister.list()[0])) {
        throw new VolumeStepError('MountVolume.NodeAffinity check', 'no matching NodeSelectorTerms');
      }
      const named = volume?.spec.local?.path ?? '';
      const inMount = driver.mounted?.(named) ?? (await driver.locateOwn?.(named));
      const [source, readOnly] = [inMount?.path ?? named, Boolean(inMount?.readOnly || order.claimed?.readOnly)];
      if (isBlock(order)) {
        if (driver.mounter) requireBlockDevice(named, await driver.kindOf(source));
        return { kind: 'device', path: source, readOnly };
      }
      const kind = driver.mounter ? await driver.kindOf(source) : 'folder';
      if (kind !== 'folder' && kind !== 'blockDevice') {
        const cause =
          kind === 'missing'
            ? `path "${named}" does not exist${await hostAdvice(driver, named)}`
            : 'only directory and block device are supported';
        throw new VolumeStepError('MountVolume.NewMounter initialization', cause);
      }
      const path = await inStep('MountVolume.MountDevice', mounted(order, source, kind === 'blockDevice'));
      if (driver.mounter) await turns.take(source, () => join(order, source, path, readOnly));
      return { kind: 'folder', path, readOnly };
    },
    usage: (order, path) => (isBlock(order) ? undefined : driver.mounter?.usage(path, 'fileSystem')),
  };
}

function requireBlockDevice(path: string, kind: PathKind): void {
  if (kind === 'blockDevice') return;
  const problem = kind === 'missing' ? 'does not exist' : 'is not a block device';
  throw new VolumeStepError('MapVolume.MapBlockVolume', `path "${path}" ${problem}`);
}
