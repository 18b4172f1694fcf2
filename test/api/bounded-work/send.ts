import { CustomResourceDefinition } from '@orrery/api/objects';
import type { RawAnswer, TestCluster } from '@orrery/testing';
import type { Sent } from './costly-requests.ts';

/** Storage and an API server with what the costly requests rely on. */
export async function prepareCluster(cluster: TestCluster): Promise<void> {
  await cluster.raw.post('/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'default' } });
}

export function send(cluster: TestCluster, { method, path, body, ...options }: Sent): Promise<RawAnswer> {
  return cluster.raw.request(method, path, body, options);
}

/** Sends all requests but the last, which it returns. A CRD is served when this resolves. */
export async function sendLeading(cluster: TestCluster, requests: readonly Sent[]): Promise<Sent> {
  for (const request of requests.slice(0, -1)) {
    const { status, text, body } = await send(cluster, request);
    if (status >= 300) throw new Error(`${request.method} ${request.path}: ${text.slice(0, 500)}`);
    if (body.kind !== 'CustomResourceDefinition') continue;
    await cluster.waitFor(CustomResourceDefinition, { namespace: '', name: body.metadata.name }, (definition) =>
      Boolean(definition?.status.conditions?.some(({ type, status }) => type === 'Established' && status === 'True')),
    );
  }
  return requests.at(-1) as Sent;
}
