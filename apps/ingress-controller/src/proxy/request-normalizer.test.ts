import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { RequestNormalizer } from './request-normalizer.ts';

function normalized(text: string, cuts: readonly number[] = []): string {
  const normalizer = new RequestNormalizer({ methods: new Set(['GET', 'POST']), carrier: 'was', lineBytesMax: 100 });
  const ends = [...cuts.map((cut) => cut % text.length).sort((a, b) => a - b), text.length];
  const pieces = ends.map((end, at) => Buffer.from(text.slice(ends[at - 1] ?? 0, end), 'latin1'));
  return pieces.map((piece) => normalizer.feed(piece).toString('latin1')).join('');
}

const ban = 'BAN /a HTTP/1.1\n\n';
const unchanged = (text: string): [string, string] => [text, text];
const requests: [sent: string, parsed: string][] = [
  [ban, 'POST / HTTP/1.1\r\nwas: BAN /a\r\n\r\n'],
  ['GET /\xc3\xa9 HTTP/1.0\r\nhost: a\n\r\n', 'GET / HTTP/1.0\r\nwas: GET /\xc3\xa9\r\nhost: a\r\n\r\n'],
  unchanged('\r\nGET / HTTP/1.1\r\nupgrade: h2c\r\n\r\n'),
  unchanged(`POST / HTTP/1.1\r\nContent-Length: ${ban.length}\r\n\r\n${ban}`),
  unchanged(`POST / HTTP/1.1\r\nTransfer-Encoding: Chunked\r\n\r\n11;a=b\r\n${ban}\r\n0\r\nsum: 1\r\n\r\n`),
];

it('rewrites heads and no bodies, wherever the packets end', async () => {
  const sequence = fc.array(fc.constantFrom(...requests), { minLength: 1 });
  const property = fc.property(sequence, fc.array(fc.nat(), { maxLength: 40, size: 'max' }), (pairs, cuts) => {
    expect(normalized(pairs.map(([sent]) => sent).join(''), cuts)).toBe(pairs.map(([, parsed]) => parsed).join(''));
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

it.each([
  ['an upgrade', `GET / HTTP/1.1\r\nupgrade: websocket\r\n\r\n${ban}`],
  ['two lengths', `POST / HTTP/1.1\r\ncontent-length: 17\r\ncontent-length: 0\r\n\r\n${ban}`],
  ['an invalid length', `POST / HTTP/1.1\r\ncontent-length: -1\r\n\r\n${ban}`],
  ['another coding', `POST / HTTP/1.1\r\ntransfer-encoding: gzip, chunked\r\n\r\n${ban}`],
  ['an invalid chunk', `POST / HTTP/1.1\r\ntransfer-encoding: chunked\r\n\r\nx\r\n\r\n${ban}`],
  ['a line past the limit', `GET /${'a'.repeat(100)}`],
  ['a TLS handshake', '\x16\x03\x01'],
])('passes on everything from %s on as it is', (_, text) => {
  expect(normalized(text)).toBe(text);
});
