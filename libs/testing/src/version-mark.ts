import { chosenVersion } from '@orrery/api/objects';
import type { ControlledCluster } from '@orrery/control';
import { recordOperation } from '@orrery/history';

const file = 'kubernetes-version';

/** A cluster that goes on with the `disks` of another version is upgraded: the history must know, to serve the past in its own version. */
export async function markVersion(cluster: ControlledCluster): Promise<void> {
  const stored = await cluster.disk.readFile(file);
  const [from, to] = [stored && Buffer.from(stored).toString(), chosenVersion(cluster)];
  if (from === to) return;
  await cluster.disk.writeFile(file, Buffer.from(to));
  if (from === undefined) return;
  const entry = { kind: 'upgrade', user: 'system:admin', versions: { from, to } } as const;
  await recordOperation(cluster.operations, entry, async () => undefined);
}
