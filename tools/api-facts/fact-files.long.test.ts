/** @needs linux, go, gofmt */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { beforeAll, expect, it } from '@jest/globals';
import { existsIn, factIn, type KubernetesVersion } from '../../libs/api/src/version/versioned-fact.ts';
import { factFiles } from './fact-files.ts';
import { type GoApi, readGoApi } from './go-api.ts';

/** Later ones need a newer Go than the other tests do. */
const versions: KubernetesVersion[] = ['1.36', '1.37'];
const apis = new Map<KubernetesVersion, GoApi>();
let generated: ReturnType<typeof factFiles>;

beforeAll(() => {
  for (const version of versions) apis.set(version, readGoApi(version));
  generated = factFiles(apis);
}, 600_000);

const committed = (name: string) => readFileSync(`libs/api/facts/${name}`, 'utf8');

/** Without gates, which other releases' markers contribute to. */
function asOf(
  facts: Record<string, { gate?: string; fields?: Record<string, object> }>,
  version: KubernetesVersion,
): unknown[] {
  return Object.entries(facts).flatMap(([name, history]) => {
    const { since, until, gate: _, fields = {}, ...fact } = factIn(history, version);
    return existsIn({ since, until }, version) ? [[Array.isArray(facts) || name, fact, asOf(fields, version)]] : [];
  });
}

it.each(versions)('reproduces the committed resources and types of %s', (version) => {
  for (const name of ['resources.json', 'types.json'] as const) {
    expect(asOf(JSON.parse(generated[name]), version)).toEqual(asOf(JSON.parse(committed(name)), version));
  }
});

it('records since, until and the feature gate', () => {
  const { fields } = JSON.parse(generated['types.json'])['api.core.v1.EmptyDirVolumeSource'];
  expect(fields.mode).toEqual({ t: 'integer:int32', zero: 'kept', since: '1.37', gate: 'EmptyDirVolumeMode' });
  expect(JSON.parse(generated['resources.json'])).toContainEqual(
    expect.objectContaining({ version: 'v1beta1', kind: 'ServiceCIDR', until: '1.36' }),
  );
});

it('writes the protobuf numbers of all releases into one message', () => {
  const [message] = /message EmptyDirVolumeSource:\n(?: .*\n)+/.exec(generated['wire.txt']) ?? [];
  expect(message).toMatch(/1 medium string\n.*\n +3 mode int32/);
  expect(committed('wire.txt')).toContain(message);
});

it('fails when a stable kind disappears, as when its module moves', () => {
  const api = apis.get('1.36') as GoApi;
  const types = Object.fromEntries(Object.entries(api.types).filter(([name]) => !name.includes('kube-aggregator')));
  expect(() => factFiles(new Map(apis).set('1.37', { ...api, types }))).toThrow(
    'the stable kind APIService ends with 1.36',
  );
});

it('has a Go program that passes gofmt and go vet', () => {
  const file = 'tools/api-facts/go-types.go';
  expect(execFileSync('gofmt', ['-l', file], { encoding: 'utf8' })).toBe('');
  expect(execFileSync('go', ['vet', file], { encoding: 'utf8' })).toBe('');
});
