import { HealthEndpoints, healthMetrics, MetricsRegistry, type NamedCheck } from '@orrery/service';
import { type ApiResponse, textResponse } from '../http/api-response.ts';

/** The health endpoints as a part of the API. */
export class HealthRoutes {
  private readonly endpoints: HealthEndpoints;
  private readonly results = new MetricsRegistry();

  constructor(checks: readonly NamedCheck[]) {
    this.endpoints = new HealthEndpoints(checks, healthMetrics(this.results));
  }

  /** The results of the checks so far: `/metrics/slis`. */
  metricsText(): string {
    return this.results.text();
  }

  /** `undefined` for a path that is none of them. */
  answer(path: string, query: URLSearchParams): Promise<ApiResponse> | undefined {
    return this.endpoints.answer(path, query)?.then(({ status, text }) => textResponse(text, status));
  }
}
