import type { Script, Suite } from '../../run/suite.ts';
import { checkConversion } from './conversion.ts';
import { checkCrdMistakes } from './crd-mistakes.ts';
import { checkFormats } from './formats.ts';
import { checkAppliedNulls, checkLifecycle, checkStoredMetadata } from './lifecycle.ts';
import { checkRatcheting, checkRoot, checkValues } from './values.ts';
import { checkScale, checkVersions } from './versions.ts';

export const customResources: Suite = {
  name: 'custom-resources',
  // Upstream delays each create by 2 s while a CRD is new.
  concurrency: 40,
  scripts(scale) {
    const repeated = (name: string, count: number, run: Script['run']) =>
      Array.from({ length: Math.ceil(count * scale) }, (_, i) => ({ name: `${name} ${i}`, run }));
    return [
      { name: 'formats', run: (session) => checkFormats(session, 700 * scale) },
      { name: 'applied nulls', run: checkAppliedNulls },
      { name: 'lifecycle', run: checkLifecycle },
      { name: 'stored metadata', run: checkStoredMetadata },
      ...repeated('values', 36, checkValues),
      ...repeated('ratcheting', 12, checkRatcheting),
      ...repeated('root', 4, checkRoot),
      ...repeated('versions', 4, checkVersions),
      ...repeated('scale', 3, checkScale),
      ...repeated('conversion', 3, checkConversion),
      ...repeated('crds', 10, checkCrdMistakes),
    ];
  },
};
