import type * as cri from '@orrery/proto/cri';
import type { ContainerAllocateResponse } from '@orrery/proto/device-plugin';
import { hostMount } from '../cri/cri-values.ts';

/** A container with what a device plugin adds to it. What the container has already wins. */
export function withDevices(config: cri.ContainerConfig, added: ContainerAllocateResponse): cri.ContainerConfig {
  const envs = Object.entries(added.envs).map(([key, value]) => ({ key, value: Buffer.from(value, 'utf8') }));
  const mounts = added.mounts.map(({ hostPath, containerPath, readOnly }) =>
    hostMount(hostPath, containerPath, readOnly),
  );
  return {
    ...config,
    envs: joined(config.envs, envs, 'key'),
    mounts: joined(config.mounts, mounts, 'containerPath'),
    devices: joined(config.devices, added.devices, 'containerPath'),
    CDIDevices: joined(config.CDIDevices, added.cdiDevices, 'name'),
    annotations: { ...added.annotations, ...config.annotations },
  };
}

function joined<T>(own: readonly T[], added: readonly T[], key: keyof T): T[] {
  return [...own, ...added.filter((one) => !own.some((other) => other[key] === one[key]))];
}
