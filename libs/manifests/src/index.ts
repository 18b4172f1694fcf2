/** Reads users' manifests, charts, kustomizations and dumps. */

export { readDumps, readUnpackedDump } from './dump/read-dump.driver.ts';
export { parseWithTemplates } from './manifests/helm-output.ts';
export { readManifestPath } from './manifests/manifest-files.driver.ts';
export {
  type ManifestDocument,
  ManifestError,
  manifestsIn,
  parseDocuments,
  parseManifests,
} from './manifests/parse-manifests.ts';
export { type ChartRelease, ciValuesOf, isChart, renderChart } from './manifests/render-chart.driver.ts';
export { isKustomization, renderKustomization } from './manifests/render-kustomization.driver.ts';
