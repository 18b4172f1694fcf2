import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { tracingChoice } from './tracing-choice.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-tracing-config-'));
afterAll(() => rmSync(folder, { recursive: true }));

function read(otlpEndpoint: string | undefined, fields?: string) {
  if (fields === undefined) return tracingChoice({ otlpEndpoint }).tracing;
  const file = join(folder, 'tracing.yaml');
  writeFileSync(file, `apiVersion: apiserver.config.k8s.io/v1beta1\nkind: TracingConfiguration\n${fields}`);
  return tracingChoice({ otlpEndpoint, tracingConfigFile: file }).tracing;
}

describe('--otlp-endpoint and --tracing-config-file', () => {
  it.each<[string | undefined, string | undefined, unknown]>([
    [undefined, undefined, undefined],
    ['http://a:4318', undefined, { endpoint: 'http://a:4318', samplingRatePerMillion: 1_000_000 }],
    [undefined, '', {}],
    [undefined, 'endpoint: b:4317\nsamplingRatePerMillion: 100', { endpoint: 'b:4317', samplingRatePerMillion: 100 }],
    [
      'grpc://a:1',
      'endpoint: b:2\nsamplingRatePerMillion: 100',
      { endpoint: 'grpc://a:1', samplingRatePerMillion: 100 },
    ],
  ])('read %j and %j', (flag, fields, tracing) => {
    expect(read(flag, fields)).toEqual(tracing);
  });

  it.each<[string | undefined, string | undefined, RegExp]>([
    ['localhost:4318', undefined, /^--otlp-endpoint: endpoint must be a URL/],
    [undefined, 'samplingRate: 1', /tracing.yaml: .*unknown field "samplingRate"/],
    [undefined, 'samplingRatePerMillion: 2000000', /tracing.yaml: samplingRatePerMillion must be/],
  ])('reject %j and %j', (flag, fields, message) => {
    expect(() => read(flag, fields)).toThrow(message);
  });
});
