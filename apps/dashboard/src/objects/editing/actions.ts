import { type ApiObject, isForbidden, isNotFound, ResourceTable } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import { isSecret } from '@orrery/history';
import { formatTime, type Milliseconds } from '@orrery/runtime';
import { isAllowed } from '../../access/is-allowed.ts';
import { badRequest } from '../problem.ts';
import type { Action, Kind, ObjectAddress, ObjectState } from '../protocol.ts';
import { existing, fieldManager, shownError } from './edit-object.ts';

const restartable = new Set(['deployments.apps', 'statefulsets.apps', 'daemonsets.apps']);

/** The actions that the kind has, and whether the user may take them. */
export async function actionsOf(api: ApiClient, kind: Kind, address: ObjectAddress): Promise<ObjectState['actions']> {
  const may = async (action: Action, verb: string, subresource?: string) => {
    const { group, resource } = kind;
    const resourceAttributes = { group, resource, subresource, verb, namespace: address.namespace, name: address.name };
    return [action, await isAllowed(api, resourceAttributes)] as const;
  };
  const reviews = [
    ...((await isScalable(api, kind, address)) ? [may('scale', 'patch', 'scale')] : []),
    ...(kind.verbs.includes('patch') ? [may('edit', 'patch')] : []),
    ...(kind.verbs.includes('delete') ? [may('delete', 'delete')] : []),
    ...(restartable.has(kind.id) ? [may('restart', 'patch')] : []),
  ];
  const actions: ObjectState['actions'] = Object.fromEntries(await Promise.all(reviews));
  if (kind.id === 'pods') return { ...actions, fail: await isAllowed(api, { verb: '*', group: '*', resource: '*' }) };
  if (kind.id !== 'nodes') return actions;
  // Evictions are authorized in each pod's namespace, and the drain names those that are denied.
  const { edit = false } = actions;
  const drain = edit && (await isAllowed(api, { verb: 'list', resource: 'pods' }));
  return { ...actions, cordon: edit, uncordon: edit, drain };
}

async function isScalable(api: ApiClient, kind: Kind, address: ObjectAddress): Promise<boolean> {
  const builtIn = ResourceTable.ofAnyVersion().find(kind.group, kind.version, kind.resource);
  if (builtIn) return builtIn.subresources.some(({ name }) => name === 'scale');
  try {
    await api.getSubresource(kind, address, 'scale');
    return true;
  } catch (error) {
    if (isNotFound(error) || isForbidden(error)) return false;
    throw error;
  }
}

export async function scale(api: ApiClient, kind: Kind, address: ObjectAddress, replicas: number): Promise<void> {
  await api.patch(
    kind,
    address,
    { type: 'merge', body: { spec: { replicas } } },
    { subresource: 'scale', fieldManager },
  );
}

/** As `kubectl rollout restart` does. Returns whether the update strategy replaces the pods. */
export async function restart(
  api: ApiClient,
  kind: Kind,
  address: ObjectAddress,
  nowMs: Milliseconds,
): Promise<boolean> {
  if (!restartable.has(kind.id)) throw badRequest(`A ${kind.kind} cannot be restarted.`);
  const { spec } = (await existing(api, kind, address)) as ApiObject & {
    spec?: { paused?: boolean; updateStrategy?: { type?: string } };
  };
  if (spec?.paused) throw badRequest('A paused Deployment cannot be restarted. Resume it first.');
  const metadata = { annotations: { 'kubectl.kubernetes.io/restartedAt': formatTime(nowMs) } };
  await api.patch(kind, address, { type: 'merge', body: { spec: { template: { metadata } } } }, { fieldManager });
  return spec?.updateStrategy?.type !== 'OnDelete';
}

/** Deletes the object that the user saw, and not a successor of the same name. */
export async function remove(api: ApiClient, kind: Kind, address: ObjectAddress, uid: string): Promise<void> {
  const secret = isSecret(kind) ? await existing(api, kind, address) : undefined;
  try {
    await api.delete(kind, address, { propagationPolicy: 'Background', preconditions: { uid } });
  } catch (error) {
    throw shownError(kind, error, [secret]);
  }
}
