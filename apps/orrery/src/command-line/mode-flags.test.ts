import { expect, it } from '@jest/globals';
import { fieldsKeptBy, mapFields } from '@orrery/cluster/basics';
import { envtestOptions } from '../other-tools/envtest/envtest-options.ts';
import { envtestRelease } from '../other-tools/envtest/envtest-release.ts';
import { chosenComponents } from '../other-tools/envtest/presets.ts';
import { apiServerFlags, UpstreamFlags } from '../other-tools/envtest/upstream-flags.ts';

it("envtest takes each field that the table keeps from kube-apiserver's flags, or from its own", () => {
  const values: Record<string, string> = {
    'secure-port': '41000',
    'emulated-version': '1.35',
    'feature-gates': 'ImageVolume=true',
    'orrery-start-time': '2030-01-01T00:00:00Z',
  };
  const flags = new UpstreamFlags(
    apiServerFlags.map((flag) => `--${flag}=${values[flag] ?? 'x'}`),
    apiServerFlags,
  );
  const spec = mapFields({ ...envtestOptions(flags, chosenComponents({})), ...envtestRelease({}, {}, flags) });
  expect(fieldsKeptBy('envtest').filter((field) => !(field in spec))).toEqual(['runStrict']);
});
