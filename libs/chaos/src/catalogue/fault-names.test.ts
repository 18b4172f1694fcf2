import { expect, it } from '@jest/globals';
import { faultCatalogue, faultTools } from './fault-catalogue.ts';
import { faultAliases, faultIds } from './fault-names.ts';

it('no word but drift means two faults', () => {
  const words = Object.keys(faultCatalogue).flatMap((name) => [name, ...faultAliases(name)]);
  expect(words.filter((word, index) => words.indexOf(word) !== index)).toEqual(['drift']);
});

it.each([
  ['lost-answer', ['api-lost', 'lost-answer', 'lost-response', '']],
  ['api-errors', ['api-error', 'error', 'error', 'api-errors']],
  ['watch-lag', ['watch-lag', 'stale-cache', 'stale-cache', 'stale-cache']],
  ['drift', ['', 'drift', 'edit-owned,delete-owned', '']],
  ['freeze', ['pause', '', '', 'freeze']],
  ['constructor', ['', '', '', '']],
])('%s has the released ids %j', (word, ids) => {
  expect(faultTools.map((tool) => faultIds(tool, word).join())).toEqual(ids);
});
