import type { KubernetesVersion } from '@orrery/api/objects';
import { defaultKubernetesVersion } from '@orrery/runtime';

/** Version of Orrery as a whole; the same as in the root `package.json` (a test compares them). */
export const ORRERY_VERSION = '0.6.0';

/** The environment variable in which an image names its build: the tag that follows from its content. */
export const buildVariable = 'ORRERY_BUILD';

/** What `/version` answers: the API level of Kubernetes that is served, and our own version behind the plus. */
export function versionInfo(version: KubernetesVersion) {
  const [, minor = ''] = version.split('.');
  return {
    major: '1',
    minor,
    emulationMajor: '1',
    emulationMinor: minor,
    minCompatibilityMajor: '1',
    minCompatibilityMinor: String(Number(minor) - 1),
    gitVersion: `v${version}.0+orrery.${ORRERY_VERSION}`,
    gitCommit: '0000000000000000000000000000000000000000',
    gitTreeState: 'clean',
    buildDate: '2026-01-01T00:00:00Z',
    goVersion: 'none',
    compiler: 'node',
    platform: `${process.platform}/${process.arch === 'x64' ? 'amd64' : process.arch}`,
  } as const;
}

/** That of the default version. */
export const kubernetesVersion = versionInfo(defaultKubernetesVersion);
