import { findingsOfEach } from '../../errors/findings.ts';
import type { Volume, VolumeProjection } from '../../generated/kinds.ts';

interface VolumeFile {
  readonly path?: string | undefined;
  /** Its source, in a projected volume. */
  readonly source?: string;
}

/** Each file is compared with those before it, so only the first ones of a volume are checked. */
const comparedFilesMax = 100;
const quoted = (text = '') => JSON.stringify(text);

/** Files of a volume that hide each other: they have one path, or one is where the other needs a directory. */
export function volumeFileWarnings({ name, configMap, secret, downwardAPI, projected }: Volume): string[] {
  const overlaps = (type: string, files: readonly VolumeFile[] = []) =>
    overlapsIn(files).map((text) => `volume ${quoted(name)} (${type}): overlapping paths: ${text}`);
  if (configMap) return overlaps(`ConfigMap ${quoted(configMap.name)}`, configMap.items);
  if (secret) return overlaps(`Secret ${quoted(secret.secretName)}`, secret.items);
  if (downwardAPI) return overlaps('DownwardAPI', downwardAPI.items);
  const sources = projected?.sources ?? [];
  // What is left of a source whose feature gate is off.
  const hasEmptySource = sources.some((source) => Object.keys(source).length === 0);
  return [
    ...(hasEmptySource ? [`volume ${quoted(name)} (Projected) has no sources provided`] : []),
    ...overlaps('Projected', sources.flatMap(filesOf)),
  ];
}

function filesOf({
  configMap,
  secret,
  downwardAPI,
  serviceAccountToken,
  clusterTrustBundle: bundle,
  podCertificate,
}: VolumeProjection): VolumeFile[] {
  const from = (source: string, files: readonly VolumeFile[] = []) => files.map(({ path }) => ({ path, source }));
  if (configMap) return from(`ConfigMap ${quoted(configMap.name)}`, configMap.items);
  if (secret) return from(`Secret ${quoted(secret.name)}`, secret.items);
  if (downwardAPI) return from('DownwardAPI', downwardAPI.items);
  if (serviceAccountToken) return from('ServiceAccountToken', [serviceAccountToken]);
  if (bundle) return from(`ClusterTrustBundle ${quoted(bundle.name ?? bundle.signerName)}`, [bundle]);
  return [
    { path: podCertificate?.certificateChainPath, source: 'PodCertificate chain' },
    { path: podCertificate?.keyPath, source: 'PodCertificate key' },
    { path: podCertificate?.credentialBundlePath, source: 'PodCertificate credential bundle' },
  ].filter(({ path }) => path);
}

function overlapsIn(files: readonly VolumeFile[]): string[] {
  const places = files.slice(0, comparedFilesMax).map(({ path = '', source }) => {
    const trimmed = path.replace(/(?<!\/)\/+$/, '');
    return { prefix: `${trimmed}/`, text: source ? `${quoted(trimmed)} (${source})` : quoted(trimmed) };
  });
  return findingsOfEach(places, (file, i) =>
    places
      .slice(0, i)
      .filter(({ prefix }) => prefix.startsWith(file.prefix) || file.prefix.startsWith(prefix))
      .map(({ text }) => `${file.text} with ${text}`),
  );
}
