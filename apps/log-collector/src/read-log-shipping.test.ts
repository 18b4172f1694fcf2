import { resolve } from 'node:path';
import { expect, it } from '@jest/globals';
import { readLogShipping } from './read-log-shipping.ts';

const url = 'https://logs.example';

it('resolves files against the directory of the configuration', () => {
  expect(readLogShipping({ loki: { url, caFile: 'ca.pem' } }, '/etc')).toEqual({
    loki: { url, caFile: resolve('/etc/ca.pem') },
  });
});

it.each([
  [{ elastic: {} }, 'has no field "elastic"'],
  [{ loki: url }, 'loki must be an object'],
  [{ loki: {} }, 'loki.url must start with'],
  [{ loki: { url, index: 'a' } }, 'loki has no field "index"'],
  [{ otlp: { url: 'https://u:secret@logs.example' } }, 'otlp.url must not contain credentials'],
  [{ otlp: { url, username: 'u' } }, 'need each other'],
  [{ otlp: { url: 'http://logs.example', caFile: 'a' } }, 'must start with https://'],
  [{ otlp: { url, headers: { a: 'b\r\nc: d' } } }, 'otlp.headers'],
  [{ elasticsearch: { url, index: 'Logs' } }, 'elasticsearch.index'],
  [{ bufferBytesMax: '1Gi' }, 'bufferBytesMax must be a number'],
])('rejects %j', (document, message) => {
  expect(() => readLogShipping(document, '/')).toThrow(message);
});
