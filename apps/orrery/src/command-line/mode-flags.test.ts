import { expect, it } from '@jest/globals';
import { cellOf, fieldEntries, fieldsKeptBy, mapFields } from '@orrery/cluster/basics';
import { commands } from '../command-table.ts';
import { envtestOptions } from '../other-tools/envtest/envtest-options.ts';
import { envtestRelease } from '../other-tools/envtest/envtest-release.ts';
import { chosenComponents } from '../other-tools/envtest/presets.ts';
import { apiServerFlags, UpstreamFlags } from '../other-tools/envtest/upstream-flags.ts';
import { findCommand, parseCommandLine } from './command-line.ts';

it.each([
  ['kind', 'kind'],
  ['envtest', 'envtest'],
  ['deployment write', 'deployment'],
] as const)('orrery %s ignores or refuses the flags that it lacks as the table of modes says', (name, mode) => {
  const words = name.split(' ');
  const own = findCommand(words, commands)?.flags ?? {};
  const differences = fieldEntries.filter(([field, { flag, kind }]) => {
    const { outcome, when } = cellOf(field, mode).at(-1) ?? {};
    if (flag in own || when || (outcome !== 'dropped' && outcome !== 'rejected')) return false;
    try {
      parseCommandLine([...words, 'DIR', kind.flag === 'switch' ? `--${flag}` : `--${flag}=x`], commands);
      return outcome !== 'dropped';
    } catch {
      return outcome !== 'rejected';
    }
  });
  expect(differences.map(([field]) => field)).toEqual([]);
});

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
