import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import type { ClusterSpec } from '@orrery/cluster';
import { fieldDigests } from '../../launcher/servers/shared-spec.ts';
import { serverDifferences } from './server-differences.ts';

const directory = mkdtempSync(join(tmpdir(), 'orrery-servers-'));
afterAll(() => rmSync(directory, { recursive: true }));

const build = { version: '0.5.0', commit: 'unknown' };
const server = (node: string, spec: ClusterSpec) => ({ node, report: { build, fieldDigests: fieldDigests(spec)() } });
const sentences = (...servers: Parameters<typeof serverDifferences>[0]) =>
  serverDifferences(servers).map(({ sentence }) => sentence.split(';')[0]);

function fileWith(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

it('servers agree whose files have other paths, formats and comments, and that leave out their own instances', () => {
  const first = { encryptionProviderConfig: fileWith('a.yaml', '# ours\nb: [1, 2]\na: x\n'), without: ['scheduler-1'] };
  const second = { encryptionProviderConfig: fileWith('b.json', '{"a": "x", "b": [1, 2]}'), nodeIps: ['192.0.2.2'] };
  expect(sentences(server('a', first), server('b', second))).toEqual([]);
});

it('the one server that lacks a key is named, also if it is the one that asks', () => {
  const rotated = { encryptionProviderConfig: { keys: ['two', 'one'] } };
  const behind = { encryptionProviderConfig: { keys: ['one'] } };
  expect(sentences(server('a', behind), server('b', rotated), server('c', rotated))).toEqual([
    'The server a differs from b and c in its encryption keys (--encryption-provider-config)',
  ]);
});

it('an edited file counts at once if the API server reloads it, and otherwise from the next start', () => {
  const spec = { encryptionProviderConfig: fileWith('keys', 'a: 1'), tokenAuthFile: fileWith('tokens', 't,u,1') };
  const digests = fieldDigests(spec);
  const before = digests();
  fileWith('keys', 'a: 2');
  fileWith('tokens', 's,u,1');
  expect(Object.entries(digests()).flatMap(([field, digest]) => (digest === before[field] ? [] : field))).toEqual([
    'encryptionProviderConfig',
  ]);
});

it('servers of two releases differ only in that', () => {
  const { node, report } = server('b', { podTraffic: 'routed' });
  const upgraded = { node, report: { ...report, build: { ...build, version: '0.6.0' } } };
  expect(sentences(server('a', {}), upgraded)).toEqual(['The server b runs Orrery 0.6.0, unlike a with 0.5.0']);
});
