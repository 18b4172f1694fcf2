import type { Dice } from '../../run/dice.ts';
import type { Session } from '../../run/session.ts';
import { listOf, objectOf, TestCrd, versionOf } from './test-crd.ts';

const uuids = (version: number) => [
  `1B4E28BA-2FA1-${version}1D2-883F-0016D3CCA427`,
  `1b4e28ba2fa1${version}1d2c83f0016d3cca427`,
  '{1b4e28ba-2fa1-11d2-883f-0016d3cca427}',
  '00000000-0000-0000-0000-000000000000',
];
const addresses = [
  '010.0.0.1',
  '::ffff:1.2.3.4',
  '::ffff:01.2.3.4',
  '1.2.3',
  '256.0.0.1',
  '::',
  'fe80::1%eth0',
  '[::1]',
  '1:2:3:4:5:6:7::',
  '1:2:3:4:5:6:7:8',
  '00001::1',
  '1::2::3',
  '10.0.0.1:80',
];

/** For each format a valid value, and then values near the edge. */
export const formatSamples: Readonly<Record<string, readonly string[]>> = {
  'date-time': [
    '2020-05-01T10:00:00Z',
    '2020-05-01T10:00:00.123456',
    '2019-02-29T10:00:00Z',
    '2020-02-29t23:59:59,5+02:00',
    '2020-05-01 10:00:00Z',
    '2020-05-01T23:59:60Z',
    '2020-05-01T24:00:00Z',
    '2020-05-01T10:00:00+0200',
    '2020-05-01T10:00:00+25:61',
    '2020-05-01T10:00Z',
  ],
  date: ['2020-02-29', '2020-04-31', '2020-4-1', '0000-01-01', '1900-02-29', '01.05.2020', '2020-13-01'],
  duration: [
    '1h30m',
    '5 minutes',
    '30 seconds',
    'PT5M',
    'P1Y',
    '1.5h',
    '-2d',
    '0',
    '30',
    '1 month',
    '2wk',
    '3 hrs',
    '1.s',
    '10µs',
    '10μs',
    '99999999999999999999s',
  ],
  uri: [
    'https://example.org/a?b=c#d',
    'https://example.org\n',
    'https://{host}/a',
    'http://a/%',
    'http://',
    'http://a:99999',
    'example.org/a',
    '/a b',
    'http://a b',
    'mailto:a@b',
    'git@example.org:a/b.git',
    'db:5432',
    'http://[::1]:80/',
    'postgres://u:p%40s@db/x?y=%',
    'http://a#b',
    '//a',
    '*',
    'http://bücher.example',
    'http://a:port',
    'http://u^:p@a',
    'http://%41',
  ],
  email: [
    'ann@example.org',
    'a..b@example.org',
    'Ann Lee <ann@example.org>',
    '"a b"@example.org',
    'a@b',
    'a@b, c@d',
    'ann@example.org (Ann)',
    'Lee, Ann <a@b>',
    'jörg@bücher.example',
    'a@[10.0.0.1]',
    'team: a@b;',
    'A. Lee <a+b@c>',
    'a@b.',
    'mailto:a@b',
  ],
  hostname: [
    'db.example.org',
    'db.my-ns',
    'a.b1',
    '192.0.2.10',
    'my-db',
    'a-b',
    'example.org.',
    '*.example.org',
    'bücher.example',
    `${'ü'.repeat(32)}.org`,
    'a_b.org',
  ],
  ipv4: ['192.0.2.1', ...addresses],
  ipv6: ['2001:db8::1', ...addresses],
  cidr: [
    '10.0.0.0/8',
    '10.0.0.1/08',
    '010.0.0.0/33',
    '2001:db8::/129',
    '10.0.0.0',
    ...addresses.map((address) => `${address}/24`),
  ],
  mac: [
    '00:1a:2b:3c:4d:5e',
    '00-1A-2B-3C-4D-5E',
    '001a.2b3c.4d5e',
    '001a2b3c4d5e',
    '00:1a:2b:3c:4d:5e:6f:70',
    '00:1a-2b:3c:4d:5e',
  ],
  uuid: uuids(1),
  uuid3: uuids(3),
  uuid4: uuids(4),
  uuid5: uuids(5),
  bsonobjectid: ['5f2b6c1e9d3a4b0012ab34cd', '5F2B6C1E9D3A4B0012AB34CD'],
  isbn: ['0306406152', '978-0-306-40615-7'],
  isbn10: ['0-306-40615-2', '080442957X', '080442957x'],
  isbn13: ['9780306406157', '978 0 306 40615 8'],
  creditcard: [
    '4111111111111111',
    '5555-5555-5555-4444',
    '378282246310005',
    '2223003122003222',
    '6200000000000005',
    '3530111333300000',
    '5019717010103742',
  ],
  ssn: ['123-45-6789', '123456789', '123 45 6789'],
  hexcolor: ['#1a2B3c', 'fff', '#11223344'],
  rgbcolor: ['rgb(0,128,255)', 'rgb( 1, 02, 3 )', 'rgb(256,0,0)'],
  byte: ['aGk=', '', 'aGk', 'aGk=\n', 'a-_b', 'aGVsbG8h', 'a==='],
  password: ['secret'],
  'k8s-short-name': ['web-1', 'Web', 'a.b'],
  'k8s-long-name': ['web.example', 'a..b'],
  url: ['no format'],
};

/** One character inserted, replaced or dropped. */
export function mistyped(dice: Dice, text: string): string {
  const at = dice.integer(text.length + 1);
  return text.slice(0, at) + dice.pick(['', '', '', ...' .-:/@%0019aTZ_,é\n"<(+']) + text.slice(at + dice.integer(2));
}

export async function checkFormats(session: Session, typoCount: number): Promise<void> {
  const crd = new TestCrd(session);
  const samples = Object.entries(formatSamples);
  const properties = Object.fromEntries(samples.map(([format]) => [format, listOf({ type: 'string', format })]));
  await crd.install([versionOf(objectOf(properties))]);
  const check = (format: string, values: readonly string[]) =>
    crd.check(format, { method: 'POST', path: crd.path('?dryRun=All'), body: crd.object('a', { [format]: values }) });
  for (const [format, values] of samples) await check(format, values);
  const pairs = samples.flatMap(([format, values]) => values.map((value) => ({ format, value })));
  for (let i = 0; i < typoCount; i += 1) {
    const { format, value } = session.dice.pick(pairs);
    await check(format, [mistyped(session.dice, value)]);
  }
}
