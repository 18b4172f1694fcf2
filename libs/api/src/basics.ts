/** Versions and feature gates without the API's tables, for the command line. */
export { featureGateWarnings } from './release/feature-gate-warnings.ts';
export * from './release/release-choice.ts';
export { storedReleaseChoice, storedVersion } from './release/versionless-data.ts';
export * from './version/versioned-fact.ts';
