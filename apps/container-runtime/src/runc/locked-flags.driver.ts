import { atimeFlagsOf, hasLockedMounts, mountOf, readMountTable, restrictionsOf } from '@orrery/runtime';
import { cdiEdits } from '../devices/cdi.driver.ts';
import { idRangesOf } from '../security/user-namespace.ts';
import type { LockedFlags, SpecInput } from './oci-spec.ts';

/** Before version 1.2, runc clears the flags of a mount that it makes read-only, which the kernel denies in a user namespace. `undefined` outside of one. */
export async function findLockedFlags(
  { container: { config }, sandbox, podFiles }: Pick<SpecInput, 'container' | 'sandbox' | 'podFiles'>,
  cdiFolders: readonly string[] | undefined,
): Promise<LockedFlags | undefined> {
  if (!idRangesOf(sandbox.config) && !(await hasLockedMounts())) return undefined;
  const edits = await cdiEdits(
    config.CDIDevices.map(({ name }) => name),
    cdiFolders,
  );
  const mounts = [...config.mounts.filter(({ readonly }) => readonly), ...edits.flatMap((edit) => edit.mounts ?? [])];
  const table = await readMountTable();
  const ofSources = new Map<string, string[]>();
  for (const source of [...Object.values(podFiles), ...mounts.map(({ hostPath }) => hostPath).filter(Boolean)])
    ofSources.set(source, restrictionsOf(await mountOf(source, table)));
  return {
    ofSources,
    proc: atimeFlagsOf(await mountOf('/proc', table)),
    sysfs: atimeFlagsOf(await mountOf('/sys', table)),
  };
}
