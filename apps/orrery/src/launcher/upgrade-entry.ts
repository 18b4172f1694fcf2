import { chosenVersion, type ReleaseChoice } from '@orrery/api/basics';
import type { OperationLog } from '@orrery/history';
import type { Disk } from '@orrery/runtime';

/** In the data directory, from the upgrade command until the new version runs. It holds the version that last ran. */
const previousVersionFile = 'upgraded-from';
/** Whoever can write the data directory has its kubeconfig. */
const user = 'kubernetes-admin';

/** Before an upgrade changes anything. Upgrades without a start between them become one entry of the history. */
export async function announceUpgrade(disk: Disk, from: string): Promise<void> {
  if (!(await disk.readFile(previousVersionFile))) await disk.writeFile(previousVersionFile, Buffer.from(from));
}

/** At each start, once the API servers run: records the upgrade that was announced, if it took place. */
export async function recordUpgrade(disk: Disk, operations: OperationLog, release: ReleaseChoice): Promise<void> {
  const bytes = await disk.readFile(previousVersionFile);
  if (bytes === undefined) return;
  const versions = { from: Buffer.from(bytes).toString(), to: chosenVersion(release) };
  if (versions.from !== versions.to) await operations.report({ kind: 'upgrade', user, versions, isOver: true });
  await disk.remove(previousVersionFile);
}
