import { type Cri, CriError, cgroupDrivers } from '@orrery/cri';
import type { NodePolicy } from '../configuration/node-policy.ts';

/** How the runtime wants cgroups named; the configuration decides for a runtime that does not tell. */
export async function cgroupDriverOf(cri: Cri, { cgroupDriver }: NodePolicy): Promise<NodePolicy['cgroupDriver']> {
  try {
    const { linux } = await cri.runtimeConfig({});
    if (linux) return Number(linux.cgroupDriver) === cgroupDrivers.systemd ? 'systemd' : 'cgroupfs';
  } catch (error) {
    if (!(error instanceof CriError && error.code === 'unimplemented')) throw error;
  }
  return cgroupDriver;
}
