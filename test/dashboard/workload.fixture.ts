import { Deployment } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';

/** Resolves when all pods are ready. */
export async function deployApp(
  cluster: TestCluster,
  name: string,
  replicas: number,
  container: object = {},
): Promise<void> {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image: name, ...container }] } };
  await cluster.api.create(Deployment, {
    metadata: { namespace: 'default', name },
    spec: { replicas, selector: { matchLabels: labels }, template },
  });
  await cluster.waitFor(
    Deployment,
    { namespace: 'default', name },
    (found) => found?.status?.readyReplicas === replicas,
  );
}
