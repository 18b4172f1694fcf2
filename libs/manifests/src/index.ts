/** Reads users' manifests, charts, kustomizations and dumps. */

export { readDumps, readUnpackedDump } from './dump/read-dump.driver.ts';
export { scanWithTemplates } from './manifests/helm-output.ts';
export { type OtherFile, readManifestPath, scanManifestPath } from './manifests/manifest-files.driver.ts';
export {
  type ManifestDocument,
  ManifestError,
  manifestsIn,
  parseDocuments,
  parseManifests,
  type ScannedDocument,
  withoutDefects,
} from './manifests/parse-manifests.ts';
export { type ChartRelease, ciValuesOf, isChart, renderChart, scanChart } from './manifests/render-chart.driver.ts';
export { isKustomization, renderKustomization, scanKustomization } from './manifests/render-kustomization.driver.ts';
