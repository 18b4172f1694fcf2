import { keyOf, keyText, PersistentVolumeClaim } from '@orrery/api/objects';
import type { TestCluster } from '../test-cluster.ts';

/** Why a check may not hold: nothing provisions volumes in a test cluster unless it is asked for. */
export async function pendingClaimsHint(cluster: TestCluster): Promise<string> {
  if (cluster.units.some((unit) => unit.startsWith('volume-provisioner'))) return '';
  // A step may have stopped the API server.
  const claims = await cluster.settle(cluster.api.list(PersistentVolumeClaim)).catch(() => undefined);
  const pending = claims?.items.find(({ status }) => status?.phase === 'Pending');
  if (pending === undefined) return '';
  return `\n\nThe PVC ${keyText(keyOf(pending))} is Pending. To provision volumes, add cluster: { volumeProvisioner: true } to the test.`;
}
