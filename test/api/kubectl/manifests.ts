/** A ReplicationController whose pods have one container. */
export const replicationController = (name: string, image: string, labels: Record<string, string>, replicas = 1) =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'ReplicationController',
    metadata: { name, labels },
    spec: {
      replicas,
      selector: labels,
      template: {
        metadata: { labels },
        spec: { containers: [{ name, image, ports: [{ name: 'server', containerPort: 5672 }] }] },
      },
    },
  });

export const queueLabels = { app: 'queue', part: 'broker' };
export const queueController = replicationController('queue-broker', 'registry.test/queue:3', queueLabels);

export const queueService = service('queue-broker', queueLabels, 5672, 'server');

export const clockPod = JSON.stringify({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'clock', labels: { name: 'clock' } },
  spec: { containers: [{ name: 'clock', image: 'registry.test/clock:1' }] },
});

export const wikiDeployment = (image: string) => deployment('wiki', image, { app: 'wiki' }, 3);

/** An application of three Deployments, each behind a Service. */
export const library: readonly string[] = Object.entries({ search: 3, loans: 1, covers: 2 }).flatMap(
  ([part, replicas]) => {
    const labels = { app: 'library', part };
    return [service(part, labels, 8000, 80), deployment(part, `registry.test/${part}:1`, labels, replicas)];
  },
);

function deployment(name: string, image: string, labels: Record<string, string>, replicas: number): string {
  return JSON.stringify({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: {
      replicas,
      selector: { matchLabels: labels },
      template: {
        metadata: { labels: { ...labels, of: name } },
        spec: { containers: [{ name: 'main', image, ports: [{ containerPort: 80 }] }] },
      },
    },
  });
}

function service(name: string, labels: Record<string, string>, port: number, targetPort: number | string): string {
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, labels },
    spec: { selector: labels, ports: [{ port, targetPort }] },
  });
}
