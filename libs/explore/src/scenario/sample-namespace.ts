import {
  type CustomResourceDefinition,
  parseApiVersion,
  ResourceTable,
  type Role,
  type RoleBinding,
} from '@orrery/api/objects';
import type { ManifestDocument } from '@orrery/manifests';
import type { OperatorContainer } from './find-operator.ts';
import { accountOf, crdOf, ofKind, subjectsOf } from './installation.ts';
import { type ManifestObject, namespaceOf, type Scenario } from './scenario.ts';

const watchVariable = /WATCH(ED)?_NAMESPACES?$|NAMESPACES?_TO_WATCH$/;
const watchFlag = /(?:^| )--?(?:watch-)?namespaces?[= ]([^\s-]\S*)/;

/** A namespace that the operator watches, and in which RBAC lets it: `default` if that is one. */
export function sampleNamespace(
  operator: OperatorContainer,
  documents: readonly ManifestDocument[],
  user: Pick<Scenario, 'command' | 'env'>,
): string {
  const watched = watchedNamespaces(operator, user);
  const candidates = watched.length > 0 ? watched : permittedNamespaces(accountOf(operator.deployment), documents);
  return candidates.includes('default') ? 'default' : (candidates[0] ?? 'default');
}

/** As `kubectl apply --namespace` places an object. */
export function inNamespace(
  object: ManifestObject,
  namespace: string,
  crds: readonly ManifestDocument[],
): ManifestObject {
  if (namespace === 'default' || object.metadata.namespace) return object;
  const { group = '', version = '' } = parseApiVersion(object.apiVersion) ?? {};
  const isNamespaced =
    ResourceTable.ofAnyVersion().byKind(group, version, object.kind)?.namespaced ??
    crdOf(object, crds)?.spec.scope === 'Namespaced';
  return isNamespaced ? { ...object, metadata: { ...object.metadata, namespace } } : object;
}

function watchedNamespaces(
  { deployment, container }: OperatorContainer,
  user: Pick<Scenario, 'command' | 'env'>,
): string[] {
  const ofPod = (container.env ?? []).map(({ name, value, valueFrom }) => [
    name,
    valueFrom?.fieldRef?.fieldPath === 'metadata.namespace' ? namespaceOf(deployment) : String(value ?? ''),
  ]);
  const env: Record<string, string> = { ...Object.fromEntries(ofPod), ...user.env };
  const words = [...user.command, ...(container.command ?? []), ...(container.args ?? [])];
  const list =
    Object.entries(env).find(([name]) => watchVariable.test(name))?.[1] ?? watchFlag.exec(words.join(' '))?.[1] ?? '';
  return list
    .replace(/\$\((\w+)\)/g, (_, name: string) => env[name] ?? '')
    .split(/[\s,]+/)
    .filter((name) => /^[a-z\d][a-z\d-]*$/.test(name));
}

/** Where the account may watch custom resources. A ClusterRoleBinding counts as one in `default`. */
function permittedNamespaces(account: string, documents: readonly ManifestDocument[]): string[] {
  const groups = [
    '*',
    ...ofKind<CustomResourceDefinition>(documents, 'CustomResourceDefinition').map(({ spec }) => spec?.group),
  ];
  const grants = ({ roleRef }: RoleBinding) =>
    ofKind<Role>(documents, roleRef?.kind)
      .filter(({ metadata }) => metadata.name === roleRef.name)
      .flatMap(({ rules }) => rules ?? [])
      .some(
        ({ apiGroups, verbs }) =>
          apiGroups?.some((group) => groups.includes(group)) && verbs?.some((verb) => ['*', 'watch'].includes(verb)),
      );
  const bindings = (kind: string) =>
    ofKind<RoleBinding>(documents, kind).filter((binding) => subjectsOf(binding).includes(account) && grants(binding));
  return bindings('ClusterRoleBinding').length > 0 ? ['default'] : bindings('RoleBinding').map(namespaceOf);
}
