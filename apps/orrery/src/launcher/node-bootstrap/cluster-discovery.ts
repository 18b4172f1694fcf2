import { hash, X509Certificate } from 'node:crypto';
import { ApiError, ConfigMap, type ObjectKey } from '@orrery/api/objects';
import { type ApiClient, type ClusterAccess, HttpApiClient } from '@orrery/client';
import type { Timers } from '@orrery/runtime';
import { parse } from 'yaml';
import { JoinError } from './join-error.ts';

export const clusterInfoKey: ObjectKey = { namespace: 'kube-public', name: 'cluster-info' };

/** The hash of an authority's public key, as kubeadm writes it. It outlasts renewals. */
export function authorityHash(certificate: string): string {
  return `sha256:${hash('sha256', new X509Certificate(certificate).publicKey.export({ type: 'spki', format: 'der' }))}`;
}

/** The certificate of the server's authority, which must have the hash. No secret is sent, because the server is not trusted yet. Throws `JoinError`. */
export function discoverAuthority(server: string, expectedHash: string, timers: Timers): Promise<string> {
  return withApi({ server, insecureSkipTlsVerify: true }, timers, async (api) => {
    const info = await api.get(ConfigMap, clusterInfoKey).catch((error: unknown) => {
      if (!(error instanceof ApiError && error.status.code === 403)) throw error;
    });
    const data = parse(info?.data?.kubeconfig ?? '')?.clusters?.[0]?.cluster?.['certificate-authority-data'];
    if (typeof data !== 'string') throw new JoinError(`${server} accepts no joining nodes: start it with --node-ip`);
    // Only the first certificate: the hash says nothing of others behind it.
    const certificate = new X509Certificate(Buffer.from(data, 'base64')).toString();
    if (authorityHash(certificate) === expectedHash) return certificate;
    throw new JoinError(`the CA of ${server} does not have the hash ${expectedHash}`);
  });
}

/** Does some work on connections of its own. Failures become a `JoinError` that names the server. */
export async function withApi<T>(
  access: ClusterAccess,
  timers: Timers,
  work: (api: ApiClient) => Promise<T>,
): Promise<T> {
  // A node must reach the control plane directly: its connection to NATS takes no proxy either.
  const api = new HttpApiClient({ ...access, proxyUrl: false }, timers);
  try {
    return await work(api);
  } catch (cause) {
    if (cause instanceof JoinError || !(cause instanceof Error)) throw cause;
    const refusal = `the ${access.bearerToken ? 'token' : 'certificate'} is unknown or has expired; orrery token create prints a new join command`;
    const reason = cause instanceof ApiError && cause.status.code === 401 ? refusal : cause.message;
    throw new JoinError(`${access.server}: ${reason}`, { cause });
  } finally {
    api.close();
  }
}
