import { CertificateAuthority, createSigningKey, isAuthorityDue } from '@orrery/certificates';
import { type Clock, type Disk, SystemClock } from '@orrery/runtime';
import {
  type ClusterCertificates,
  frontProxyName,
  type KeyPair,
  kubeletClientName,
  metricsServerUser,
  type ServerCertificates,
} from '@orrery/service';

export type { ClusterCertificates } from '@orrery/service';

/** Who serves where: the names and addresses in server certificates. */
export interface CertificateNames {
  readonly apiserver: readonly string[];
  /** Addresses by node name. */
  readonly nodes: Readonly<Record<string, readonly string[]>>;
  /** Of scheduler and controller manager, where they serve their metrics. */
  readonly monitoring?: readonly string[];
  readonly hasMetricsServer?: boolean;
  readonly hasWebhookAuthority?: boolean;
  /** Of storage, where it serves etcd's clients. */
  readonly etcd?: readonly string[];
  /** Of the NATS servers, where there are any: for clients and for each other. */
  readonly broker?: readonly string[];
}

const file = 'certificates.json';

/** The keys that all servers of a cluster have in common. Each issues its own certificates with them. */
export function sharedKeysOf({
  authority,
  frontProxyAuthority,
  serviceAccountKey,
  webhookAuthority,
  broker,
  etcd,
}: ClusterCertificates): object {
  return {
    authority,
    frontProxyAuthority,
    serviceAccountKey,
    webhookAuthority,
    broker: broker && { authority: broker.authority },
    etcd: etcd && { authority: etcd.authority },
  };
}

/** Before the first `ensureClusterCertificates` of a server that joins. */
export function storeSharedKeys(disk: Disk, keys: object): Promise<void> {
  return disk.writeFile(file, Buffer.from(JSON.stringify(keys)));
}

/**
 * Reads the cluster's keys and certificates, makes those that are missing or due, and writes them back in one step. Authorities keep their keys, so that
 * services may take new certificates one after another.
 */
export async function ensureClusterCertificates(
  disk: Disk,
  names: CertificateNames,
  clock: Clock = new SystemClock(),
): Promise<ClusterCertificates> {
  const stored = await disk.readFile(file);
  const known: Partial<ClusterCertificates> = stored ? JSON.parse(Buffer.from(stored).toString('utf8')) : {};
  const [authority, frontProxyAuthority] = await Promise.all([
    authorityOf(known.authority, 'kubernetes', clock),
    authorityOf(known.frontProxyAuthority, 'front-proxy', clock),
  ]);

  const [apiserver, apiserverToKubelet, frontProxy, admin, serviceAccountKey, ...kubelets] = await Promise.all([
    authority.ensure(known.apiserver, { commonName: 'kube-apiserver', names: names.apiserver }),
    authority.ensure(known.apiserverToKubelet, { commonName: kubeletClientName }),
    frontProxyAuthority.ensure(known.frontProxy, { commonName: frontProxyName }),
    authority.ensure(known.admin, { commonName: 'kubernetes-admin', organizations: ['system:masters'] }),
    known.serviceAccountKey ?? createSigningKey(),
    ...Object.entries(names.nodes).map(async ([node, addresses]): Promise<[string, KeyPair]> => {
      const subject = {
        commonName: `system:node:${node}`,
        organizations: ['system:nodes'],
        names: [node, ...addresses],
      };
      return [node, await authority.ensure(known.kubelets?.[node], subject)];
    }),
  ]);
  const etcdSubjects = { authority: 'etcd', server: 'storage', client: 'etcd-client' };
  const brokerSubjects = { authority: 'broker', server: 'nats', client: 'orrery', isPeer: true };
  const [etcd, broker] = await Promise.all([
    serverCertificates(known.etcd, etcdSubjects, names.etcd, clock),
    serverCertificates(known.broker, brokerSubjects, names.broker, clock),
  ]);
  const monitoring = names.monitoring
    ? await authority.ensure(known.monitoring, { commonName: 'kube-monitoring', names: names.monitoring })
    : known.monitoring;
  const metricsServer =
    names.hasMetricsServer && (await authority.ensure(known.metricsServer, { commonName: metricsServerUser }));
  const webhooks = names.hasWebhookAuthority && (await authorityOf(known.webhookAuthority, 'webhook-ca', clock));
  const all: ClusterCertificates = {
    authority: authority.keyPair,
    apiserver,
    apiserverToKubelet,
    frontProxyAuthority: frontProxyAuthority.keyPair,
    frontProxy,
    admin,
    kubelets: { ...known.kubelets, ...Object.fromEntries(kubelets) },
    serviceAccountKey,
    ...(monitoring && { monitoring }),
    ...(metricsServer && { metricsServer }),
    ...(webhooks && { webhookAuthority: webhooks.keyPair }),
    ...(etcd && { etcd }),
    ...(broker && { broker }),
  };
  const text = JSON.stringify(all, undefined, 2);
  if (!stored || text !== Buffer.from(stored).toString('utf8')) await disk.writeFile(file, Buffer.from(text));
  return all;
}

async function authorityOf(
  keyPair: KeyPair | undefined,
  commonName: string,
  clock: Clock,
): Promise<CertificateAuthority> {
  if (keyPair === undefined) return CertificateAuthority.create(commonName, clock);
  const authority = CertificateAuthority.load(keyPair, clock);
  return isAuthorityDue(keyPair, clock.now()) ? authority.renewed() : authority;
}

/** `known` as it is where the server has no `names` now: it does not run. */
async function serverCertificates(
  known: ServerCertificates | undefined,
  subjects: Readonly<Record<keyof ServerCertificates, string>> & { readonly isPeer?: boolean },
  names: readonly string[] | undefined,
  clock: Clock,
): Promise<ServerCertificates | undefined> {
  if (names === undefined) return known;
  const authority = await authorityOf(known?.authority, subjects.authority, clock);
  const [server, client] = await Promise.all([
    authority.ensure(known?.server, { commonName: subjects.server, names, isPeer: subjects.isPeer }),
    authority.ensure(known?.client, { commonName: subjects.client }),
  ]);
  return { authority: authority.keyPair, server, client };
}
