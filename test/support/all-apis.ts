import { storedReleaseChoice } from '@orrery/api/basics';
import type { TestClusterOptions } from '@orrery/testing';

/** Every resource and field that Kubernetes 1.36 has. Data without a version needs the same feature gates. */
export const allApis = {
  version: '1.36',
  featureGates: storedReleaseChoice({}).featureGates,
  settings: { apiserver: { runtimeConfig: ['api/all=true'] } },
} satisfies TestClusterOptions;
