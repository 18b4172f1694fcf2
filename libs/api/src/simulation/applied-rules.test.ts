import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import type { Pod } from '../generated/kinds.ts';
import { appliedRules } from './applied-rules.ts';
import { readContainerScript } from './container-script.ts';
import type { SimulatedPodRule, SimulatedPodRuleSpec } from './simulated-pod-rule.ts';
import { rulesAnnotation } from './simulation-annotations.ts';
import { matchesWildcard } from './wildcard.ts';

const pod = (image = 'db') =>
  ({
    metadata: { namespace: 'shop', name: 'db-0' },
    spec: {
      initContainers: [
        { name: 'init', image },
        { name: 'proxy', image: 'example.org/envoy', restartPolicy: 'Always' },
      ],
      containers: [{ name: 'main', image }],
    },
  }) as Pod;
const rules = (...specs: SimulatedPodRuleSpec[]) =>
  specs.map((spec, index) => ({ metadata: { name: `r${index}` }, spec }) as SimulatedPodRule);
const selected = (match: SimulatedPodRuleSpec['match'], image?: string) =>
  Object.keys(appliedRules(rules({ match }), pod(image), [{ kind: 'StatefulSet', name: 'db' }])?.containers ?? {});

describe('a SimulatedPodRule', () => {
  it.each([
    ['postgres', 'postgres:17', true],
    ['postgres:17', 'docker.io/library/postgres:17@sha256:00', true],
    ['docker.io/library/postgres', 'postgres', true],
    ['postgres', 'localhost:5000/team/postgres:17', true],
    ['quay.io/*', 'quay.io/team/tool:1', true],
    ['postgres:16*', 'postgres:17', false],
    ['postgres', 'postgres-exporter', false],
    ['docker.io/*', 'quay.io/team/tool', false],
  ])('with the image %s selects %s: %s', (image, given, selects) => {
    expect(selected({ image }, given)).toEqual(selects ? ['main'] : []);
  });

  it('selects init containers only by name, and needs all its fields to match', () => {
    expect(selected({})).toEqual(['proxy', 'main']);
    expect(selected({ container: 'init' })).toEqual(['init']);
    expect(selected({ namespace: 'sh*', owner: { kind: 'StatefulSet' }, image: 'db' })).toEqual(['main']);
    expect(selected({ namespace: 'shop', owner: { kind: 'StatefulSet', name: 'web' } })).toEqual([]);
  });

  it('overrides the fields that it sets in earlier rules, and its responses go first', () => {
    const applied = appliedRules(
      rules(
        { match: {}, ready: false, usage: { cpu: '1.5', memory: '1Ki' }, exec: [{ command: 'a' }] },
        { match: {}, ready: true, exec: [{ command: 'b' }] },
      ),
      pod(),
      [],
    );
    expect(readContainerScript('main', { [rulesAnnotation]: JSON.stringify(applied) })).toMatchObject({
      readinessAfter: 0,
      milliCores: 1500,
      memoryBytes: 1024,
      exec: [{ command: 'b' }, { command: 'a' }],
    });
  });
});

it('reads any value of the annotations without throwing', async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), fc.constantFrom('exec', 'http', 'log', 'exit-code'), (value, key) => {
      for (const applied of [value, { containers: value }, { containers: { main: { [key]: value } } }]) {
        const { exec, http } = readContainerScript('main', { [rulesAnnotation]: JSON.stringify(applied) });
        expect([exec, http].every(Array.isArray)).toBe(true);
      }
    }),
    { seed: 1 },
  );
});

it('matches wildcards as a regular expression does', async () => {
  const text = (...letters: string[]) => fc.string({ unit: fc.constantFrom(...letters), maxLength: 6 });
  await fc.assert(
    fc.property(text('a', 'b', '*'), text('a', 'b'), (pattern, given) => {
      expect(matchesWildcard(pattern, given)).toBe(new RegExp(`^${pattern.replaceAll('*', '.*')}$`).test(given));
    }),
    { seed: 1, numRuns: 1000 },
  );
});
