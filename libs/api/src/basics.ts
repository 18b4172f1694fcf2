/** Versions, feature gates and addresses without the API's tables, for the command line. */

export { parseIpAddress } from './addresses/ip-address.ts';
export { featureGateWarnings } from './release/feature-gate-warnings.ts';
export * from './release/release-choice.ts';
export * from './version/versioned-fact.ts';
