import type { Node } from '@orrery/api/objects';
import { HttpsTransport, readKubeconfigFile } from '@orrery/client';
import { readBody } from '@orrery/runtime/http';
import type { ScrapeTarget } from './scrape-targets.ts';

const bytesMax = 64 * 1024 * 1024;

/** The kubelets that the launcher does not run, such as those of joined hosts. They have no bus, so they are read through the API server's node proxy. */
export async function otherKubelets(
  kubeconfig: string,
  own: readonly ScrapeTarget[],
  signal: AbortSignal,
): Promise<ScrapeTarget[]> {
  const known = new Set(own.filter(({ service }) => service === 'kubelet').map(({ node }) => node));
  const { items } = JSON.parse(await get(kubeconfig, '/api/v1/nodes', signal)) as { items: Node[] };
  return items
    .filter(({ metadata, status }) => !known.has(metadata.name) && status.daemonEndpoints?.kubeletEndpoint?.Port)
    .map(({ metadata: { name: node } }) => ({
      service: 'kubelet',
      instance: `kubelet-${node}`,
      node,
      read: (path, signal) => get(kubeconfig, `/api/v1/nodes/${encodeURIComponent(node)}/proxy${path}`, signal),
    }));
}

/** Reads the kubeconfig each time: its certificate is renewed. */
async function get(kubeconfig: string, path: string, signal: AbortSignal): Promise<string> {
  const api = new HttpsTransport(readKubeconfigFile(kubeconfig));
  try {
    const { status, body } = await api.open(
      { method: 'GET', path, contentType: '', body: new Uint8Array() },
      { signal },
    );
    const text = await readBody(body, bytesMax);
    if (status !== 200) throw new Error(`the API server responded with ${status}: ${text.slice(0, 200)}`);
    return text;
  } finally {
    api.close();
  }
}
