import { expect, it } from '@jest/globals';
import { envtestRelease } from './envtest-release.ts';
import { apiServerFlags, UpstreamFlags } from './upstream-flags.ts';

it("prefers the API server's flags to the environment, and that to orrery envtest", () => {
  const values = { 'kubernetes-version': '1.33', 'feature-gates': ['A=true,B=true'] };
  const environment = { ORRERY_ENVTEST_KUBERNETES_VERSION: '1.34.x' };
  const flags = new UpstreamFlags(['--emulated-version=kube=1.35', '--feature-gates=B=false'], apiServerFlags);
  expect(envtestRelease(values, { ORRERY_ENVTEST_KUBERNETES_VERSION: '' }).kubernetesVersion).toBe('1.33');
  expect(envtestRelease(values, environment).kubernetesVersion).toBe('1.34');
  expect(envtestRelease(values, environment, flags)).toEqual({
    kubernetesVersion: '1.35',
    featureGates: { A: true, B: false },
  });
});
