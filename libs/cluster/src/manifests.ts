/** Reads manifests without loading any service, for `orrery types`. */
export { readDumpPath, readManifestPath } from './manifests/manifest-files.driver.ts';
export {
  type ManifestDocument,
  ManifestError,
  manifestsIn,
  parseDocuments,
  parseManifests,
} from './manifests/parse-manifests.ts';
