import { ClusterTrustBundle, type ClusterTrustBundleProjection, labelSelectorMatcher } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import { VolumeError } from '../volume-error.ts';

/** The certificates of the chosen ClusterTrustBundles as PEM, each once. */
export async function trustAnchors(api: ApiClient, source: ClusterTrustBundleProjection): Promise<string> {
  const bundles = await chosenBundles(api, source);
  if (bundles.length === 0 && !source.optional) {
    throw new VolumeError(
      source.name === undefined
        ? 'combination of signerName and labelSelector matched zero ClusterTrustBundles'
        : `while getting ClusterTrustBundle: clustertrustbundle.certificates.k8s.io "${source.name}" not found`,
    );
  }
  const blocks = bundles.flatMap(({ spec }) => [...spec.trustBundle.matchAll(/-----BEGIN CERTIFICATE-----([^-]*)/g)]);
  const bodies = new Set(blocks.map(([, body = '']) => body.replace(/\s/g, '').replace(/.{1,64}/g, '$&\n')));
  return [...bodies]
    .sort()
    .map((body) => `-----BEGIN CERTIFICATE-----\n${body}-----END CERTIFICATE-----\n`)
    .join('');
}

async function chosenBundles(
  api: ApiClient,
  { name, signerName, labelSelector }: ClusterTrustBundleProjection,
): Promise<ClusterTrustBundle[]> {
  if (name !== undefined) {
    const bundle = await api.get(ClusterTrustBundle, { namespace: '', name });
    return bundle ? [bundle] : [];
  }
  if (labelSelector === undefined) return [];
  const selector = labelSelectorMatcher(labelSelector);
  const { items } = await api.list(ClusterTrustBundle, { fieldSelector: `spec.signerName=${signerName}` });
  return items.filter(({ metadata }) => selector.matches(metadata.labels));
}
