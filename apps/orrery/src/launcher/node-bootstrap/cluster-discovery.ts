import { hash, X509Certificate } from 'node:crypto';
import { ApiError, ConfigMap, type ObjectKey } from '@orrery/api/objects';
import { type ApiClient, type ClusterAccess, HttpApiClient, type HttpApiClientOptions } from '@orrery/client';
import type { Milliseconds, Timers } from '@orrery/runtime';
import { parse } from 'yaml';
import { within } from '../../channels/admin/wait-timeout.ts';
import { apiFailure } from './api-failure.ts';
import { JoinError } from './join-error.ts';

export const clusterInfoKey: ObjectKey = { namespace: 'kube-public', name: 'cluster-info' };

/** A firewall that drops packets gives no other sign. */
const discoveryTimeout: Milliseconds = 40_000;

/** The hash of an authority's public key, as kubeadm writes it. It outlasts renewals. */
export function authorityHash(certificate: string): string {
  return `sha256:${hash('sha256', new X509Certificate(certificate).publicKey.export({ type: 'spki', format: 'der' }))}`;
}

/** The certificate of the server's authority, which must have the hash. No secret is sent, because the server is not trusted yet. Throws `JoinError`. */
export function discoverAuthority(server: string, expectedHash: string, timers: Timers): Promise<string> {
  return withApi({ server, insecureSkipTlsVerify: true }, timers, async (api) => {
    const response = within(api.get(ConfigMap, clusterInfoKey), 'a response', discoveryTimeout, timers);
    const info = await response.catch((error: unknown) => {
      if (!(error instanceof ApiError && error.status.code === 403)) throw error;
    });
    const data = parse(info?.data?.kubeconfig ?? '')?.clusters?.[0]?.cluster?.['certificate-authority-data'];
    if (typeof data !== 'string') throw new JoinError(`${server} accepts no joining nodes: start it with --node-ip`);
    // Only the first certificate: the hash says nothing of others behind it.
    const certificate = new X509Certificate(Buffer.from(data, 'base64')).toString();
    if (authorityHash(certificate) === expectedHash) return certificate;
    throw new JoinError(
      `the CA of ${server} does not have the hash ${expectedHash}; orrery token create, on a server, prints the whole command`,
    );
  });
}

/** Does some work on connections of its own. Failures become a `JoinError` that names the server. */
export async function withApi<T>(
  access: ClusterAccess,
  timers: Timers,
  work: (api: ApiClient) => Promise<T>,
  options?: HttpApiClientOptions,
): Promise<T> {
  // A node must reach the control plane directly: its load balancer takes no proxy either.
  const api = new HttpApiClient({ ...access, proxyUrl: false }, timers, options);
  try {
    return await work(api);
  } catch (cause) {
    if (cause instanceof JoinError || !(cause instanceof Error)) throw cause;
    throw apiFailure(access, cause);
  } finally {
    api.close();
  }
}
