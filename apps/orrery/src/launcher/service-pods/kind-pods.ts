import type { ShownService } from './shown-services.ts';

/** The pods of a kind cluster that suites wait for by label, and the service that does the work of each. */
const kindPods = [
  { name: 'etcd', labels: { component: 'etcd' }, service: 'storage' },
  { name: 'kindnet', labels: { 'k8s-app': 'kindnet' }, service: 'pod-network' },
  { name: 'kube-proxy', labels: { 'k8s-app': 'kube-proxy' }, service: 'kube-proxy' },
  { name: 'coredns', labels: { 'k8s-app': 'kube-dns' }, service: 'dns' },
] as const;

/** Gives the services kind's labels. On simulated nodes the runtime does the work of the network's services, and is shown once more for each. */
export function withKindPods(shown: readonly ShownService[], isSimulated: boolean): ShownService[] {
  const labelled = shown.map((one) => ({
    ...one,
    labels: kindPods.find(({ service }) => service === one.service)?.labels,
  }));
  const runtime = shown.find(({ service }) => service === 'container-runtime');
  if (!isSimulated || runtime === undefined) return labelled;
  const absent = kindPods.filter(({ service }) => !shown.some((one) => one.service === service));
  return [
    ...labelled,
    ...absent.map(({ name, labels }) => ({ ...runtime, podName: `${name}-${runtime.node}`, labels })),
  ];
}
