import { afterEach, expect, it } from '@jest/globals';
import { decodeRecord, encodeRecord } from './record-json.ts';

const record = {
  createdAt: 1_766_000_000_123_456_789n,
  lifecycle: { phase: 'running', startedAt: 5n },
  envs: [{ key: 'A', value: new Uint8Array([0, 255]) }],
  resources: undefined,
};
const known = Object.getOwnPropertyDescriptor(BigInt.prototype, 'toJSON');
afterEach(() => {
  if (known) Object.defineProperty(BigInt.prototype, 'toJSON', known);
  else Reflect.deleteProperty(BigInt.prototype, 'toJSON');
});

it('records are read as they were written, with 64-bit numbers and bytes', () => {
  expect(decodeRecord(encodeRecord(record))).toEqual(record);
  expect(decodeRecord(encodeRecord({ bytes: Buffer.from('x') }))).toEqual({ bytes: new Uint8Array([120]) });
  expect(decodeRecord(new TextEncoder().encode('{"half'))).toBeUndefined();
});

it('they are so, too, where another library of the process has its own JSON of large numbers', () => {
  const toJSON = { configurable: true, value: () => 7 };
  Object.defineProperty(BigInt.prototype, 'toJSON', toJSON);
  expect(decodeRecord(encodeRecord(record))).toEqual(record);
});

it('reads the 64-bit numbers that the first release wrote without their tag', () => {
  const config = '{"runAsUser":{"value":7},"supplementalGroups":[8],"cpuShares":10,"attempt":1,"labels":{"value":"9"}}';
  const text = `{"createdAt":1766000000123456789,"config":${config},"user":{"gid":0,"supplementalGroups":[8]}}`;
  expect(decodeRecord(new TextEncoder().encode(text))).toEqual({
    createdAt: record.createdAt,
    config: { runAsUser: { value: 7n }, supplementalGroups: [8n], cpuShares: 10n, attempt: 1, labels: { value: '9' } },
    user: { gid: 0, supplementalGroups: [8] },
  });
});
