import {
  type CustomResourceDefinition,
  isResourceNamed,
  type NamedResource,
  namedBuiltInResources,
  namedCustomResource,
} from '@orrery/api/objects';
import { isNear } from '@orrery/runtime';
import { type History, HistoryError, type ObjectRef, refText } from './history.ts';
import { objectOf } from './mask-secrets.ts';

/** What the objects of a kind are stored as. All versions share it, and so do the two groups of Events. */
export interface StoredResource {
  readonly group: string;
  readonly resource: string;
  readonly namespaced: boolean;
}

/** No object of that name was ever recorded. `suggestion` is the end of the message, and is empty where no name is similar. */
export class UnknownObjectError extends HistoryError {
  constructor(
    readonly ref: ObjectRef,
    readonly suggestion: string,
  ) {
    super('not-recorded', `${refText(ref)} is not in the recording${suggestion}`);
  }
}

/** Changes that are searched for deleted CRDs, and for names to suggest. */
const searchedMax = 2_000;
const suggestionsMax = 3;
const definitions = { group: 'apiextensions.k8s.io', resource: 'customresourcedefinitions' };

/**
 * The resource that kubectl would take `kind` for: `po`, `Deployment`, `deployments.apps`, `deployments.v1.apps`. Built-in kinds come first, then the CRDs
 * that exist at the revision `at`, then those of other times. Throws `HistoryError`.
 */
export async function resolveKind(history: History, kind: string, at: number): Promise<StoredResource> {
  const [name = ''] = kind.toLowerCase().split('.');
  const isMeant = (one: NamedResource) => isResourceNamed(one, kind);
  const builtIn = namedBuiltInResources();
  const all = builtIn.some(isMeant) ? builtIn : [...builtIn, ...(await customResources(history, at))];
  const found = all.find(isMeant);
  if (found) return found.stored;
  const near = all.filter(({ names }) => names.some((one) => isNear(name, one)));
  const suggestions = near.map(({ names: [plural], group }) => [plural, group].filter(Boolean).join('.'));
  const advice = /^(releases?|charts?|helm)$/.test(name)
    ? '; for a Helm release, list the problems of its namespace with orrery why -n NAMESPACE'
    : hint(suggestions) || '; kubectl api-resources lists the types';
  throw new HistoryError('invalid', `the cluster has no resource type ${JSON.stringify(kind)}${advice}`);
}

/** The object that `KIND/NAME` means at the revision `at`, where it exists or has existed. Throws `HistoryError`, with suggestions for a near miss. */
export async function resolveObject(history: History, text: string, namespace: string, at: number): Promise<ObjectRef> {
  const [, kind, name] = /^([^/]+)\/([^/]+)$/.exec(text) ?? [];
  if (kind === undefined || name === undefined) {
    throw new HistoryError('invalid', `${JSON.stringify(text)} is not KIND/NAME, such as deployment/web`);
  }
  const { group, resource, namespaced } = await resolveKind(history, kind, at);
  const ref = { group, resource, namespace: namespaced ? namespace : '', name };
  if ((await history.changes({ ...ref, upTo: at, limit: 1, newestFirst: true })).length > 0) return ref;
  if ((await history.objectsAt(at, ref)).length > 0) return ref;
  const [later] = await history.changes({ ...ref, after: at, limit: 1 });
  if (!later) throw new UnknownObjectError(ref, hint(await nearObjects(history, ref, kind, at)));
  throw new HistoryError(
    'not-recorded',
    `${refText(ref)} did not exist at revision ${at}: its first write is revision ${later.revision}`,
  );
}

async function customResources(history: History, at: number): Promise<NamedResource[]> {
  const current = await history.objectsAt(at, definitions);
  const changed = await history.changes({ ...definitions, limit: searchedMax, newestFirst: true });
  const byName = Map.groupBy([...current, ...changed], ({ name }) => name);
  return [...byName.values()].flatMap(([version]) => {
    const { spec } = ((version && objectOf(version)) ?? {}) as Partial<CustomResourceDefinition>;
    return spec?.names === undefined ? [] : namedCustomResource(spec);
  });
}

/** As arguments of `orrery why`: the same name in other namespaces, then similar names in this one, then in others. */
async function nearObjects(history: History, wanted: ObjectRef, kind: string, at: number): Promise<string[]> {
  const { group, resource } = wanted;
  const known = [
    ...(await history.objectsAt(at, { group, resource })),
    ...(await history.changes({ group, resource, upTo: at, limit: searchedMax, newestFirst: true })),
  ];
  const rank = ({ namespace, name }: ObjectRef) => (name === wanted.name ? 0 : namespace === wanted.namespace ? 1 : 2);
  return known
    .filter(({ name }) => isNear(wanted.name, name))
    .sort((one, other) => rank(one) - rank(other))
    .map(({ namespace, name }) => `${kind}/${name}${namespace === wanted.namespace ? '' : ` -n ${namespace}`}`);
}

function hint(suggestions: readonly string[]): string {
  const shown = [...new Set(suggestions)].slice(0, suggestionsMax);
  return shown.length === 0 ? '' : `; did you mean ${shown.join(' or ')}?`;
}
