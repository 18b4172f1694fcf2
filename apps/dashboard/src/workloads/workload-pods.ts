import { badRequest, type LabelSelector, labelSelectorMatcher, Pod } from '@orrery/api/objects';
import { type ApiTransport, collectionPath, failureOf, queryText } from '@orrery/client';
import type { ShellTarget, WorkloadRef } from './protocol.ts';

/** Their `spec.selector` is a `LabelSelector`; in the core group it is a map of labels. */
const workloadResources = [
  ...['deployments', 'replicasets', 'statefulsets', 'daemonsets'].map((resource) => `apps/${resource}`),
  'batch/jobs',
  '/replicationcontrollers',
  '/services',
];
const podsMax = 500;

export interface PodSelection {
  readonly namespace: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
}

/** Throws `ApiError`. */
export function checkedRef({ group, resource, namespace, name }: WorkloadRef): WorkloadRef {
  return {
    group: group === '' ? '' : checkedName('group', group),
    resource: checkedName('resource', resource),
    namespace: resource === 'nodes' ? '' : checkedName('namespace', namespace),
    name: checkedName('name', name),
  };
}

/** What passes is safe in a path and in a field selector. Throws `ApiError`. */
export function checkedName(field: string, value: string): string {
  if (/^[a-z0-9][a-z0-9.-]{0,252}$/.test(value)) return value;
  throw badRequest(`${field} must be a DNS subdomain name`);
}

/** Throws `ApiError` and `ApiUnreachableError`, as all that follows does. */
export async function podSelectionOf(api: ApiTransport, ref: WorkloadRef): Promise<PodSelection> {
  const { group, resource, namespace, name } = ref;
  if (group === '' && resource === 'pods') return { namespace, fieldSelector: `metadata.name=${name}` };
  if (!workloadResources.includes(`${group}/${resource}`)) throw badRequest(`${resource} do not select pods`);
  const path = `${collectionPath({ group, version: 'v1', resource }, namespace)}/${name}`;
  const { selector } = (await getJson<{ spec: { selector?: object } }>(api, path)).spec;
  const matcher = labelSelectorMatcher((group === '' ? { matchLabels: selector } : selector) as LabelSelector);
  if (matcher.toString() === '') throw badRequest(`${name} has no selector`);
  return { namespace, labelSelector: matcher.toString() };
}

export async function listPods(
  api: ApiTransport,
  { namespace, ...selectors }: PodSelection,
): Promise<{ items: Pod[]; metadata: { resourceVersion: string } }> {
  return getJson(api, collectionPath(Pod, namespace) + queryText({ ...selectors, limit: podsMax }));
}

/** The containers that run; a pod's default container comes before its others. */
export async function shellTargets(api: ApiTransport, ref: WorkloadRef): Promise<ShellTarget[]> {
  const { items } = await listPods(api, await podSelectionOf(api, ref));
  return items.flatMap((pod) => {
    const preferred = pod.metadata.annotations?.['kubectl.kubernetes.io/default-container'];
    return containerStatusesOf(pod)
      .filter(({ state }) => state?.running)
      .sort((one, other) => Number(other.name === preferred) - Number(one.name === preferred))
      .map(({ name }) => ({ pod: pod.metadata.name, container: name }));
  });
}

export function containerStatusesOf({ status }: Pod): NonNullable<Pod['status']['containerStatuses']> {
  const { containerStatuses = [], initContainerStatuses = [], ephemeralContainerStatuses = [] } = status;
  return [...containerStatuses, ...initContainerStatuses, ...ephemeralContainerStatuses];
}

export function getRequest(path: string) {
  return { method: 'GET', path, contentType: '', body: new Uint8Array() } as const;
}

export async function getJson<T>(api: ApiTransport, path: string): Promise<T> {
  const response = await api.send(getRequest(path));
  if (response.status !== 200) throw failureOf(response);
  return JSON.parse(new TextDecoder().decode(response.body)) as T;
}
