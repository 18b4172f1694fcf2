import {
  ClusterRole,
  ClusterRoleBinding,
  CustomResourceDefinition,
  Namespace,
  Role,
  RoleBinding,
  ServiceAccount,
} from '@orrery/api/objects';
import { checkOptionNames } from '@orrery/controller';
import { stringify } from 'yaml';
import type { Operator } from '../operator/operator.ts';
import { deploymentManifest } from './deployment-manifest.ts';
import { type Manifest, manifest } from './manifest.ts';
import { manifestRules, type Rule } from './rights.ts';
import { definitionOf, webhookManifests } from './webhook-manifests.ts';

export type { Manifest };

/** Options of `manifestsOf` and `manifestsYaml`. */
export interface ManifestOptions {
  /** Left out: no Deployment, for an operator that runs outside of the cluster. */
  readonly image?: string;
  /** Default 1. */
  readonly replicas?: number;
  /** Where the API server finds the webhooks of an operator outside of the cluster: `https://127.0.0.1:9443`. */
  readonly webhookUrl?: string;
}

/** All that a cluster needs for the operator, in the order in which it is applied. */
export function manifestsOf(operator: Operator, options: ManifestOptions = {}): Manifest[] {
  checkOptionNames('a call for manifests', options, ['image', 'replicas', 'webhookUrl']);
  const { image, replicas = 1, webhookUrl } = options;
  const { name, namespace, kinds } = operator;
  return [
    ...kinds.map((kind) => manifest(CustomResourceDefinition, definitionOf(kind, operator, webhookUrl))),
    // Deleting the manifests must not take along a namespace that others use.
    ...(namespace === name ? [manifest(Namespace, { metadata: { name }, spec: {} })] : []),
    manifest(ServiceAccount, { metadata: { namespace, name } }),
    ...roleManifests(operator),
    ...webhookManifests(operator, webhookUrl),
    ...(image === undefined ? [] : [deploymentManifest(operator, image, replicas)]),
  ];
}

function roleManifests(operator: Operator): Manifest[] {
  const { name } = operator;
  const subjects = [{ kind: 'ServiceAccount', namespace: operator.namespace, name }];
  const roleRef = (kind: string) => ({ apiGroup: Role.group, kind, name });
  // Without `namespaces`, an empty ClusterRole takes away the rules of an earlier version.
  const isNeeded = ([namespace, rules]: [string, Rule[]]) =>
    namespace !== '' || rules.length > 0 || !operator.namespaces;
  return [...manifestRules(operator)]
    .filter(isNeeded)
    .flatMap(([namespace, rules]) =>
      namespace === ''
        ? [
            manifest(ClusterRole, { metadata: { name }, rules }),
            manifest(ClusterRoleBinding, { metadata: { name }, subjects, roleRef: roleRef('ClusterRole') }),
          ]
        : [
            manifest(Role, { metadata: { namespace, name }, rules }),
            manifest(RoleBinding, { metadata: { namespace, name }, subjects, roleRef: roleRef('Role') }),
          ],
    );
}

/** The manifests as `kubectl apply -f` takes them. */
export function manifestsYaml(operator: Operator, options?: ManifestOptions): string {
  // Kubernetes reads YAML 1.1, in which a bare `no` or `on` is a boolean.
  const style = { compat: 'yaml-1.1', aliasDuplicateObjects: false, lineWidth: 0 };
  return manifestsOf(operator, options)
    .map(({ object }) => stringify(object, style))
    .join('---\n');
}
