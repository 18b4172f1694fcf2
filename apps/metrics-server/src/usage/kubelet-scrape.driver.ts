import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import type { Node } from '@orrery/api/objects';
import type { Milliseconds } from '@orrery/runtime';
import type { MetricsServerConfig } from '../metrics-server-config.ts';

const timeout: Milliseconds = 4_000;
const lengthMax = 4 * 1024 * 1024;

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
  const options = { host, port, path: '/metrics/resource', agent: false, signal: AbortSignal.timeout(timeout), ...tls };
  const response = await new Promise<IncomingMessage>((resolve, reject) => get(options, resolve).on('error', reject));
  let text = '';
  for await (const chunk of response.setEncoding('utf8')) {
    text += chunk;
    if (text.length > lengthMax) throw new Error(`the kubelet's answer is longer than ${lengthMax} characters`);
  }
  if (response.statusCode !== 200)
    throw new Error(`the kubelet answered ${response.statusCode}: ${text.slice(0, 200)}`);
  return text;
}
