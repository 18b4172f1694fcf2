import { request } from 'node:https';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import type { Node } from '@orrery/api/objects';
import { type Milliseconds, SystemTimers, withDeadline } from '@orrery/runtime';
import { boundedRequest } from '@orrery/runtime/http';
import type { MetricsServerConfig } from '../metrics-server-config.ts';

const timeout: Milliseconds = 4_000;
const lengthMax = 4 * 1024 * 1024;
/** Not the injected timers: virtual time would pass the deadline while the real request is under way. */
const timers = new SystemTimers();

/** The text of the node's `/metrics/resource`. */
export async function scrapeKubelet(
  { metadata, status }: Node,
  { keyPair, kubeletAuthority }: MetricsServerConfig,
): Promise<string> {
  const host = status.addresses?.find(({ type }) => type === 'InternalIP')?.address;
  const port = status.daemonEndpoints?.kubeletEndpoint?.Port;
  if (!host || !port) throw new Error('the node names no internal address and port of a kubelet');
  // As for the API server, the node's name is proof enough: a node that is a pod gets another address at each start.
  const identify = (name: string, peer: PeerCertificate) =>
    peer.subject?.CN === `system:node:${metadata.name}` ? undefined : checkServerIdentity(name, peer);
  const tls = { cert: keyPair.certificate, key: keyPair.key, ca: kubeletAuthority, checkServerIdentity: identify };
  const options = { host, port, path: '/metrics/resource', agent: false, ...tls };
  const { status: code, text } = await withDeadline(timers, timeout, (signal) =>
    boundedRequest({ open: () => request({ ...options, signal }), bytesMax: lengthMax }),
  );
  if (code !== 200) throw new Error(`the kubelet answered ${code}: ${text.slice(0, 200)}`);
  return text;
}
