import type { VolumeProjection } from '@orrery/api/objects';
import { BoundedMap, type Milliseconds } from '@orrery/runtime';
import { tokenAccess } from '../token-access.ts';
import type { PayloadFile } from '../volume-driver.ts';
import { configMapFiles, downwardApiFiles, secretFiles } from '../volume-payload.ts';
import type { VolumeOrder, VolumePlugin, VolumeTools } from '../volume-plugin.ts';
import { payloadPlugin } from './payload-plugin.ts';
import { PodCertificates } from './pod-certificates.ts';
import { isServiceAccountVolume, runsScript } from './service-account-volume.ts';
import { trustAnchors } from './trust-anchors.ts';

/** How long a node trusts that a namespace still has `kube-root-ca.crt`, which a controller restores whenever it is deleted. */
const rootCaAgeMax: Milliseconds = 60_000;
const namespacesMax = 1_000;

/** Several sources in one folder; of two files with one path the later counts. */
export function projectedPlugin(tools: VolumeTools): VolumePlugin {
  const { api, objects, tokens } = tools;
  const certificates = new PodCertificates(tools);
  /** By namespace, on the monotonic clock. */
  const rootCaSeenAt = new BoundedMap<string, Milliseconds>(namespacesMax);

  async function filesOf(order: VolumeOrder, source: VolumeProjection, index: number): Promise<PayloadFile[]> {
    const { pod, volume } = order;
    const { configMap, secret, downwardAPI, serviceAccountToken, clusterTrustBundle, podCertificate } = source;
    const namespace = pod.metadata.namespace ?? '';
    const mode = volume.projected?.defaultMode ?? 0o644;
    const owner = (serviceAccountToken ?? clusterTrustBundle ?? podCertificate)?.user ?? volume.projected?.defaultUser;
    const name = (configMap ?? secret)?.name ?? '';
    const credential = (path: string | undefined, text = '') =>
      path ? [{ path, data: Buffer.from(text), ...tokenAccess(pod, mode, owner) }] : [];
    if (configMap) return configMapFiles(name, await objects.configMap(namespace, name), { ...configMap, mode, owner });
    if (secret) return secretFiles(name, await objects.secret(namespace, name), { ...secret, mode, owner });
    if (downwardAPI) return downwardApiFiles(order, downwardAPI.items ?? [], mode, owner);
    if (clusterTrustBundle) return credential(clusterTrustBundle.path, await trustAnchors(api, clusterTrustBundle));
    if (serviceAccountToken) {
      const { audience, expirationSeconds = 3600, path } = serviceAccountToken;
      return credential(path, (await tokens.token(pod, audience, expirationSeconds)).token);
    }
    if (!podCertificate) return [];
    const { key, chain } = await certificates.current(pod, `${volume.name}/${index}`, podCertificate);
    return [
      ...credential(podCertificate.credentialBundlePath, key + chain),
      ...credential(podCertificate.keyPath, key),
      ...credential(podCertificate.certificateChainPath, chain),
    ];
  }

  async function checkRootCa(order: VolumeOrder): Promise<void> {
    const source = order.volume.projected?.sources?.find(({ configMap }) => configMap);
    const { namespace = '' } = order.pod.metadata;
    const now = tools.host.clock.monotonic();
    if (!source || now - (rootCaSeenAt.get(namespace) ?? Number.NEGATIVE_INFINITY) < rootCaAgeMax) return;
    await filesOf(order, source, 0);
    rootCaSeenAt.set(namespace, now);
  }

  return payloadPlugin(tools, {
    field: 'projected',
    folder: 'projected',
    inMemory: true,
    async files(order) {
      const files = new Map<string, PayloadFile>();
      for (const [index, source] of (order.volume.projected?.sources ?? []).entries()) {
        for (const file of await filesOf(order, source, index)) files.set(file.path, file);
      }
      return [...files.values()];
    },
    check: (order) => (isServiceAccountVolume(order.volume) && !runsScript(order.pod) ? checkRootCa(order) : undefined),
    forget: (podUid) => certificates.forget(podUid),
  });
}
