import type { ManifestDocument } from '@orrery/manifests';
import { type ManifestObject, namespaceOf } from './scenario.ts';

const group = 'cert-manager.io';
const scopes = { Certificate: 'Namespaced', Issuer: 'Namespaced', ClusterIssuer: 'Cluster' };
const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };

export function isOfCertManager({ apiVersion }: ManifestObject): boolean {
  return apiVersion.startsWith(`${group}/`);
}

/** The CRDs that the manifests need and lack. With them, the cluster issues Certificates and injects their CA. */
export function certManagerCrds(documents: readonly ManifestDocument[]): ManifestDocument[] {
  if (!documents.some(({ object }) => isOfCertManager(object))) return [];
  const versions = [{ name: 'v1', served: true, storage: true, schema, subresources: { status: {} } }];
  return Object.entries(scopes).flatMap(([kind, scope]) => {
    const plural = `${kind.toLowerCase()}s`;
    const object = {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `${plural}.${group}` },
      spec: { group, names: { kind, plural }, scope, versions },
    };
    return documents.some((given) => given.object.metadata.name === object.metadata.name)
      ? []
      : { object, origin: 'orrery explore' };
  });
}

/** `undefined` unless the object is a Certificate. */
export function certificateSecretOf(object: ManifestObject & { spec?: { secretName?: string } }) {
  const name = isOfCertManager(object) ? object.spec?.secretName : undefined;
  return name ? { apiVersion: 'v1', kind: 'Secret', metadata: { namespace: namespaceOf(object), name } } : undefined;
}
