import type { GroupVersionResource } from '@orrery/api/objects';
import { type ApiClient, resourceName } from '@orrery/client';

/** As much of OpenTelemetry's tracer as is used: `trace.getTracer(name)` of `@opentelemetry/api` fits. */
export interface Tracer {
  /** Runs a function in a new span, as OpenTelemetry's tracer does. */
  startActiveSpan<F extends (span: Span) => unknown>(name: string, options: SpanOptions, work: F): ReturnType<F>;
}

export interface SpanOptions {
  readonly attributes?: Record<string, string>;
  readonly root?: boolean;
}

export interface Span {
  setStatus(status: { code: number; message?: string }): unknown;
  end(): void;
}

/** OpenTelemetry's `SpanStatusCode.ERROR`. */
const failed = 2;

export function inSpan<R>(tracer: Tracer, name: string, options: SpanOptions, work: () => Promise<R>): Promise<R> {
  return tracer.startActiveSpan(name, options, async (span) => {
    try {
      return await work();
    } catch (error) {
      span.setStatus({ code: failed, message: String(error) });
      throw error;
    } finally {
      span.end();
    }
  });
}

/** The same client with a span for each request: `patch deployments.apps`. All its methods take the resource first. */
export function tracedApi(api: ApiClient, tracer: Tracer): ApiClient {
  return new Proxy(api, {
    get:
      (target, method: keyof ApiClient) =>
      (type: GroupVersionResource, ...rest: unknown[]) =>
        inSpan(tracer, `${method} ${resourceName(type)}`, {}, () =>
          Reflect.apply(target[method], target, [type, ...rest]),
        ),
  });
}
