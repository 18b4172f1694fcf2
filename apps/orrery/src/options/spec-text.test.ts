import { expect, it } from '@jest/globals';
import { readYaml } from '@orrery/api/yaml';
import * as fc from 'fast-check';
import { specText } from './spec-text.ts';

it("users' text comes back as it was written", async () => {
  const texts = fc.oneof(
    fc.string(),
    fc.constantFrom('no', 'on', 'y', '010', '1.30', '~', '2030-01-01', '<<', 'a\n b\n', '1e3'),
  );
  await fc.assert(
    fc.property(texts, (text) => {
      const spec = { likeKind: text, kubeletConfig: { clusterDomain: text }, tokenAuthFile: { text } };
      expect(readYaml(specText(spec)).value).toMatchObject(spec);
    }),
    { numRuns: 300 },
  );
});
