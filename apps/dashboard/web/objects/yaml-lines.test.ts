import { describe, expect, it } from '@jest/globals';
import { readYaml } from '@orrery/api/yaml';
import * as fc from 'fast-check';
import { yamlLines, yamlText } from './yaml-lines.ts';

describe('YAML of an object', () => {
  it('is read back by Kubernetes as the same object', async () => {
    const pieces = [
      '\n',
      ' ',
      '\t',
      ':',
      '#',
      '-',
      'a',
      'no',
      '1',
      '0x1',
      'e3',
      '.',
      '"',
      '\r',
      '\u202e',
      '\u0085',
      '😀',
      'Mi',
      '<<',
      '|',
      ',',
    ];
    const text = fc.array(fc.constantFrom(...pieces), { maxLength: 6 }).map((parts) => parts.join(''));
    const { value } = fc.letrec((tie) => ({
      value: fc.oneof(
        { maxDepth: 3 },
        fc.oneof(text, text, fc.integer(), fc.boolean(), fc.constant(null)),
        fc.array(tie('value'), { maxLength: 3 }),
        fc.dictionary(text, tie('value'), { maxKeys: 3, noNullPrototype: true }),
      ),
    }));
    const roundTrip = (spec: unknown) => {
      const object = { apiVersion: 'v1', kind: 'Thing', metadata: { name: 'a' }, spec };
      expect(JSON.parse(JSON.stringify(readYaml(yamlText(object)).value))).toEqual(object);
    };
    await fc.assert(fc.property(value, roundTrip), { seed: 31, numRuns: 2000 });
  });

  it('names the writers of each field, the last one first', () => {
    const containers = (fields: object) => ({ 'f:spec': { 'f:containers': { 'k:{"name":"web"}': fields } } });
    const managedFields = [
      { manager: 'helm', time: '2026-01-01T00:00:00Z', fieldsV1: containers({ '.': {}, 'f:name': {}, 'f:args': {} }) },
      { manager: 'kubectl', time: '2026-01-02T00:00:00Z', fieldsV1: containers({ 'f:name': {}, 'f:image': {} }) },
    ];
    const spec = { containers: [{ name: 'other' }, { name: 'web', image: 'web:2', args: ['-v'] }] };
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web', managedFields }, spec };
    const written = yamlLines(pod).filter(({ writers }) => writers.length > 0);
    expect(written.map(({ path, writers }) => [path, ...writers.map(({ manager }) => manager)])).toEqual([
      ['spec.containers[1].name', 'kubectl', 'helm'],
      ['spec.containers[1].args[0]', 'helm'],
      ['spec.containers[1].image', 'kubectl'],
    ]);
  });
});
