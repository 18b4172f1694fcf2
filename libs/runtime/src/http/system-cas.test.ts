import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { caProblems, systemCas } from './system-cas.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-test-cas-'));
const pem = '-----BEGIN CERTIFICATE-----\nQ29tcGFueQ==\n-----END CERTIFICATE-----';
afterAll(() => rmSync(folder, { recursive: true }));

function environmentWith(content: Buffer) {
  writeFileSync(join(folder, 'ca.crt'), content);
  return { SSL_CERT_FILE: join(folder, 'ca.crt') };
}

it.each([
  ['utf8', '\r'],
  ['utf16le', '\r\n'],
] as const)('reads a CA in %s, with a byte order mark and the line ending %j', (encoding, ending) => {
  const environment = environmentWith(Buffer.from(`\ufeff${pem.replaceAll('\n', ending)}`, encoding));
  expect([systemCas(environment).includes(pem), caProblems(environment)]).toEqual([true, []]);
});

it('reads a CA in big-endian UTF-16', () => {
  expect(systemCas(environmentWith(Buffer.from(`\ufeff${pem}`, 'utf16le').swap16()))).toContain(pem);
});

it('names a variable whose file is binary or missing', () => {
  const environment = { ...environmentWith(Buffer.from([0x30, 0x82])), NODE_EXTRA_CA_CERTS: join(folder, 'absent') };
  expect(caProblems(environment)).toEqual([
    expect.stringMatching(/^SSL_CERT_FILE is ignored: .*ca.crt .* -inform DER/),
    expect.stringMatching(/^NODE_EXTRA_CA_CERTS is ignored: .*absent/),
  ]);
});
