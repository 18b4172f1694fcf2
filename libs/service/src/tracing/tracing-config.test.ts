import { describe, expect, it } from '@jest/globals';
import { checkTracingConfig, TracingConfigError, tracingTo } from './tracing-config.ts';

const grpcPath = '/opentelemetry.proto.collector.trace.v1.TraceService/Export';

describe('a tracing configuration', () => {
  it.each([
    [undefined, 'grpc', `http://localhost:4317${grpcPath}`],
    ['collector:4317', 'grpc', `http://collector:4317${grpcPath}`],
    ['dns:///collector:80', 'grpc', `http://collector${grpcPath}`],
    ['grpcs://[::1]:4317', 'grpc', `https://[::1]:4317${grpcPath}`],
    ['http://collector:4318', 'http', 'http://collector:4318/v1/traces'],
    ['https://collector/otlp/', 'http', 'https://collector/otlp/v1/traces'],
    ['http://collector/v1/traces', 'http', 'http://collector/v1/traces'],
  ])('exports to %s over %s', (text, protocol, href) => {
    const { endpoint } = checkTracingConfig({ endpoint: text });
    expect([endpoint.protocol, endpoint.url.href]).toEqual([protocol, href]);
  });

  it.each(['', 'collector', 'unix:///otlp', 'ftp://a:1', 'grpc://a:1/b', 'http://', 'http:///a', 'a:0', 'a:99999'])(
    'rejects the endpoint %j',
    (endpoint) => expect(() => checkTracingConfig({ endpoint })).toThrow(TracingConfigError),
  );

  it.each([-1, 0.5, 1_000_001])('rejects the rate %d', (samplingRatePerMillion) => {
    expect(() => checkTracingConfig({ samplingRatePerMillion })).toThrow('from 0 to 1000000');
  });

  it('does not repeat a password', () => {
    expect(() => tracingTo('http://user:secret@collector')).toThrow(/^endpoint must not contain credentials$/);
  });

  it('does not guess the protocol of an option that takes a URL', () => {
    expect(() => tracingTo('localhost:4318')).toThrow('must be a URL');
  });
});
