/** Where a service exports spans, as in upstream's `TracingConfiguration`. */
export interface TracingConfig {
  /** `http://` or `https://` for OTLP/HTTP; `grpc://`, `grpcs://` or a bare `HOST:PORT` for OTLP/gRPC. Default `localhost:4317`. */
  readonly endpoint?: string;
  /** How much of the work that is in no trace yet begins one. Default 0: the service only continues traces. */
  readonly samplingRatePerMillion?: number;
}

export interface OtlpEndpoint {
  readonly protocol: 'http' | 'grpc';
  /** `http:` or `https:`, with the path that spans are posted to. */
  readonly url: URL;
}

/** The message begins with the field's name. */
export class TracingConfigError extends Error {
  override readonly name = 'TracingConfigError';
}

/** The rate at which everything is sampled. */
export const fullSamplingRate = 1_000_000;

const grpcPath = '/opentelemetry.proto.collector.trace.v1.TraceService/Export';
const httpPath = '/v1/traces';

/** Throws `TracingConfigError`. */
export function checkTracingConfig(config: TracingConfig): { endpoint: OtlpEndpoint; samplingRatePerMillion: number } {
  if (typeof config !== 'object') throw new TracingConfigError('tracing must be an object');
  const rate = config.samplingRatePerMillion ?? 0;
  if (!Number.isInteger(rate) || rate < 0 || rate > fullSamplingRate)
    throw new TracingConfigError(
      `samplingRatePerMillion must be a whole number from 0 to ${fullSamplingRate}, not ${JSON.stringify(rate)}`,
    );
  return { endpoint: endpointOf(config.endpoint ?? 'localhost:4317'), samplingRatePerMillion: rate };
}

/** For an option that names only a URL: every request is sampled. A bare address would leave the protocol to be guessed. Throws `TracingConfigError`. */
export function tracingTo(url: string): TracingConfig {
  if (!/^(http|grpc)s?:\/\//.test(url))
    throw new TracingConfigError('endpoint must be a URL such as http://localhost:4318 or grpc://localhost:4317');
  endpointOf(url);
  return { endpoint: url, samplingRatePerMillion: fullSamplingRate };
}

function endpointOf(text: string): OtlpEndpoint {
  // Not quoted: it may hold a password.
  if (String(text).includes('@')) throw new TracingConfigError('endpoint must not contain credentials');
  const [, scheme = 'grpc', secure = '', rest = ''] = /^(?:(http|grpc)(s?):\/\/|dns:\/\/\/)?(.*)$/s.exec(text) ?? [];
  const url = URL.parse(`http${secure}://${rest}`);
  const isValid = scheme === 'grpc' ? /^[^/\\?#\s]+:\d+\/?$/.test(rest) : /^[^/\\?#\s][^?#\s]*$/.test(rest);
  if (url === null || url.port === '0' || !isValid)
    throw new TracingConfigError(
      `endpoint must be http[s]://HOST[:PORT][/PATH], grpc[s]://HOST:PORT or HOST:PORT, not ${JSON.stringify(text)}`,
    );
  if (scheme === 'grpc') return { protocol: 'grpc', url: new URL(grpcPath, url) };
  if (!url.pathname.endsWith(httpPath)) url.pathname = url.pathname.replace(/\/$/, '') + httpPath;
  return { protocol: 'http', url };
}
