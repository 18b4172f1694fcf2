import { type ApiObject, finalizeErrorOf, keyOf, keyText, Namespace } from '@orrery/api/objects';
import type { Operator } from '@orrery/operator';
import type { DisturbedTrial } from './disturbances.ts';

/** Pods go first, and their grace period may be long. */
const roundsMax = 10;

/** Deletes the namespaces that hold reconciled objects, in which a finalizer can then create nothing. Returns whether the plan has let it. */
export async function deleteNamespaces(
  trial: DisturbedTrial,
  operator: Operator,
  reconciled: () => Promise<ApiObject[]>,
): Promise<boolean> {
  const { cluster, record, test } = trial;
  // Its Roles would go with the namespace, which no operator survives.
  const spared = ['', 'kube-system', 'kube-public', operator.namespace, ...(operator.namespaces ?? [])];
  const namespaces = new Set((await reconciled()).map(({ metadata }) => metadata.namespace ?? ''));
  const deleted = [...namespaces].filter((name) => !spared.includes(name) && record.strikes('delete-namespace', name));
  for (const name of deleted) await cluster.settle(cluster.api.delete(Namespace, { namespace: '', name }));
  const left = async () => (await reconciled()).filter(({ metadata }) => deleted.includes(metadata.namespace ?? ''));
  for (let round = 0; deleted.length > 0 && round < roundsMax; round++) {
    await trial.rest();
    const before = await left();
    if (before.length === 0) break;
    await cluster.time.advance(test.patience ?? '1m');
    await trial.rest();
    const held = new Set(before.flatMap(({ metadata }) => (metadata.deletionTimestamp ? metadata.uid : [])));
    const stuck = (await left()).find(({ metadata }) => held.has(metadata.uid) && metadata.finalizers?.length);
    if (stuck) record.find('a finalizer keeps the namespace from being deleted', stuckText(stuck));
  }
  return deleted.length > 0;
}

function stuckText(object: ApiObject): string {
  const { error } = finalizeErrorOf(object.metadata) ?? {};
  const text = `${object.kind} ${keyText(keyOf(object))} still has ${object.metadata.finalizers?.join(', ')}.`;
  return error === undefined ? text : `${text} Its finalize throws: ${error}`;
}
