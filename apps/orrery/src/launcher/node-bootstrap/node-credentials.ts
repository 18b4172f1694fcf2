import { X509Certificate } from 'node:crypto';
import { CertificateSigningRequest, keyOf } from '@orrery/api/objects';
import { createSigningRequest, holdsFor, type KeyPair, laterCopy } from '@orrery/certificates';
import type { ClusterAccess } from '@orrery/client';
import { kubeconfig } from '@orrery/cluster';
import type { Disk, Host, Milliseconds, Timers } from '@orrery/runtime';
import { authorityHash, discoverAuthority, withApi } from './cluster-discovery.ts';
import { JoinError } from './join-error.ts';
import { joinLabel, servingSigner } from './serving-approval.ts';

/** Who a joined machine is, and in which cluster. Its keys never leave it. */
export interface NodeCredentials {
  readonly server: string;
  readonly authority: string;
  readonly node: string;
  readonly client: KeyPair;
  readonly serving?: KeyPair;
}

const file = 'node-credentials.json';
const lookInterval: Milliseconds = 200;
const signingTimeMax: Milliseconds = 60_000;

export async function readCredentials(dataFolder: Disk): Promise<NodeCredentials | undefined> {
  const content = await dataFolder.readFile(file);
  return content && JSON.parse(Buffer.from(content).toString('utf8'));
}

/** Also writes a kubeconfig with them. */
export async function writeCredentials(dataFolder: Disk, credentials: NodeCredentials): Promise<void> {
  await dataFolder.writeFile(file, Buffer.from(JSON.stringify(credentials)));
  await dataFolder.writeFile('kubeconfig', kubeconfigOf(credentials));
}

export function kubeconfigOf({ server, authority: certificateAuthority, client }: NodeCredentials): Buffer {
  return Buffer.from(kubeconfig({ cluster: 'orrery', server, certificateAuthority, user: 'node', ...client }));
}

export function accessOf({ server, authority, client }: NodeCredentials): ClusterAccess {
  return { server, certificateAuthority: authority, clientCertificate: client.certificate, clientKey: client.key };
}

/** The credentials with new certificates, from `server`, for those that are missing, due, or made for other addresses. A renewed CA comes with the client's. Throws `JoinError`. */
export async function renewedCredentials(
  known: NodeCredentials,
  addresses: readonly string[],
  server: string,
  { clock, timers }: Pick<Host, 'clock' | 'timers'>,
): Promise<Required<NodeCredentials>> {
  const { node } = known;
  const ensure = (pair: KeyPair | undefined, names?: readonly string[]) =>
    pair && !isDue(pair, clock.now()) && holdsFor(pair, subjectOf(node, names))
      ? pair
      : requestCertificate(accessOf({ ...known, server }), timers, node, names);
  const [serving, client] = [await ensure(known.serving, addresses), await ensure(known.client)];
  if (client === known.client) return { ...known, serving, client };
  // Servers renew the CA years before it expires, so a failure here has several more chances.
  const published = await discoverAuthority(server, authorityHash(known.authority), timers).catch(() => undefined);
  return { ...known, serving, client, authority: laterCopy(known.authority, published) };
}

/** Has the cluster sign a new key: the node's as a client, or with `addresses` its kubelet's as a server. Throws `JoinError`. */
export async function requestCertificate(
  access: ClusterAccess,
  timers: Timers,
  node: string,
  addresses?: readonly string[],
): Promise<KeyPair> {
  const { key, request } = await createSigningRequest(subjectOf(node, addresses));
  const [signerName, usage] = addresses
    ? [servingSigner, 'server auth']
    : ['kubernetes.io/kube-apiserver-client-kubelet', 'client auth'];
  return withApi(access, timers, async (api) => {
    const made = await api.create(CertificateSigningRequest, {
      metadata: { generateName: 'csr-', labels: { [joinLabel]: node } },
      spec: { request, signerName, usages: ['digital signature', usage] },
    });
    for (let waited = 0; waited < signingTimeMax; waited += lookInterval) {
      await timers.sleep(lookInterval);
      const { certificate, conditions } = (await api.get(CertificateSigningRequest, keyOf(made)))?.status ?? {};
      if (certificate) return { key, certificate: Buffer.from(certificate, 'base64').toString('utf8') };
      const refusal = conditions?.find(({ type }) => type === 'Denied' || type === 'Failed');
      if (refusal) throw new JoinError(`the cluster has denied the node's CSR: ${refusal.message}`);
    }
    throw new JoinError(`the CertificateSigningRequest ${made.metadata.name} was not signed in time`);
  });
}

function subjectOf(node: string, names: readonly string[] | undefined) {
  return { commonName: `system:node:${node}`, organizations: ['system:nodes'], names };
}

/** In the last third of its life, however long the signer has made that. */
function isDue({ certificate }: KeyPair, now: Milliseconds): boolean {
  const { validFromDate: from, validToDate: to } = new X509Certificate(certificate);
  return to.getTime() - now < (to.getTime() - from.getTime()) / 3;
}
