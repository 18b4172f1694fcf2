/** The resource metrics API: served by metrics-server for real containers, and by the API server for simulated ones. */

export * from './resource-metrics/metrics-api.ts';
export * from './resource-metrics/usage.ts';
