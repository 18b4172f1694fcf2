/** Names a target's service. Rules and boards select it rather than `job`, which a cluster that hosts Orrery has the same values of. */
export const serviceLabel = 'orrery_service';

/** The job names that kubernetes-mixin and the mixins of etcd and CoreDNS select. */
const upstreamJobs: Readonly<Record<string, string>> = {
  storage: 'etcd',
  'controller-manager': 'kube-controller-manager',
  scheduler: 'kube-scheduler',
  dns: 'kube-dns',
};

export function jobOf(service: string): string {
  return upstreamJobs[service] ?? service;
}

/** Each path is a target of its own, with the label `metrics_path`. */
export function metricsPathsOf(service: string): readonly string[] {
  return service === 'kubelet'
    ? ['/metrics', '/metrics/cadvisor', '/metrics/resource', '/metrics/probes']
    : ['/metrics'];
}

/** PromQL's matcher for the series of a service; without one, for those of all services. */
export function serviceMatcher(service?: string): string {
  return service === undefined ? `${serviceLabel}!=""` : `${serviceLabel}="${service}"`;
}
