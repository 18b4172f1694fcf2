import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { checkServerIdentity, connect, createServer } from 'node:tls';
import { describe, expect, it } from '@jest/globals';
import { CertificateAuthority } from '@orrery/certificates';
import { MemoryDisk, VirtualTime } from '@orrery/runtime';
import type { ClusterCertificates, KeyPair } from '@orrery/service';
import { ensureClusterCertificates } from './cluster-certificates.ts';

const day = 86_400_000;
const year = 365 * day;
const start = Date.UTC(2026, 0, 1);
const names = {
  apiserver: ['localhost', '127.0.0.1'],
  nodes: { 'node-1': ['127.0.0.1'] },
  monitoring: ['localhost'],
  etcd: ['localhost'],
  broker: ['127.0.0.1'],
};

const at = (time: number) => new VirtualTime(start + time);
const x509 = ({ certificate }: KeyPair) => new X509Certificate(certificate);
const daysLeft = (pair: KeyPair, time: number) => Math.round((x509(pair).validToDate.getTime() - start - time) / day);

const authoritiesOf = ({ authority, frontProxyAuthority, etcd, broker }: ClusterCertificates) =>
  [authority, frontProxyAuthority, etcd?.authority, broker?.authority].filter((pair) => pair !== undefined);
const leavesOf = ({ apiserver, apiserverToKubelet, admin, frontProxy, kubelets, ...servers }: ClusterCertificates) =>
  [
    ...[apiserver, apiserverToKubelet, admin, frontProxy, kubelets['node-1'], servers.monitoring],
    ...[servers.etcd, servers.broker].flatMap((each) => [each?.server, each?.client]),
  ].filter((pair) => pair !== undefined);

describe('the certificates of a cluster', () => {
  it('hold for one year, and those of authorities for ten', async () => {
    const made = await ensureClusterCertificates(new MemoryDisk(), names, at(0));
    expect(leavesOf(made).map((pair) => daysLeft(pair, 0))).toEqual(Array(10).fill(365));
    expect(authoritiesOf(made).map((pair) => daysLeft(pair, 0))).toEqual(Array(4).fill(3_650));
  });

  it('stay until less than a third of their life is left', async () => {
    const disk = new MemoryDisk();
    const made = await ensureClusterCertificates(disk, names, at(0));
    expect(await ensureClusterCertificates(disk, names, at(243 * day))).toEqual(made);
    const renewed = await ensureClusterCertificates(disk, names, at(244 * day));
    expect(leavesOf(renewed).map((pair) => daysLeft(pair, 244 * day))).toEqual(Array(10).fill(365));
    expect(authoritiesOf(renewed)).toEqual(authoritiesOf(made));
    expect(renewed.serviceAccountKey).toBe(made.serviceAccountKey);
  });

  it('that an earlier version has made for ten years are replaced, but for the authorities', async () => {
    const disk = new MemoryDisk();
    const earlier = await ensureClusterCertificates(disk, names, at(9 * year));
    const now = await ensureClusterCertificates(disk, names, at(0));
    expect(authoritiesOf(now)).toEqual(authoritiesOf(earlier));
    expect(leavesOf(now).map((pair) => daysLeft(pair, 0))).toEqual(Array(10).fill(365));
  });

  it('that an earlier version has made for a user with more rights are replaced, and no others', async () => {
    const disk = new MemoryDisk();
    const made = await ensureClusterCertificates(disk, names, at(0));
    const apiserverToKubelet = await CertificateAuthority.load(made.authority, at(0)).issue({
      commonName: 'kube-apiserver-kubelet-client',
      organizations: ['system:masters'],
    });
    await disk.writeFile('certificates.json', Buffer.from(JSON.stringify({ ...made, apiserverToKubelet })));
    const now = await ensureClusterCertificates(disk, names, at(0));
    expect(x509(now.apiserverToKubelet).subject).toBe('CN=kube-apiserver-kubelet-client');
    expect({ ...now, apiserverToKubelet: undefined }).toEqual({ ...made, apiserverToKubelet: undefined });
    expect(await ensureClusterCertificates(disk, names, at(0))).toEqual(now);
  });

  it('hold for clients that still know the authority from before its renewal, and the other way round', async () => {
    const disk = new MemoryDisk();
    const old = await ensureClusterCertificates(disk, names, at(0));
    const renewed = await ensureClusterCertificates(disk, names, at(7 * year));
    expect(daysLeft(renewed.authority, 7 * year)).toBe(3_650);
    for (const [leaf, authority] of [
      [renewed.apiserver, old.authority],
      [old.apiserver, renewed.authority],
    ] as const) {
      expect(x509(leaf).checkIssued(x509(authority))).toBe(true);
      expect(x509(leaf).verify(x509(authority).publicKey)).toBe(true);
    }
  });

  it('are made anew for a server whose names no longer fit, and for no other', async () => {
    const disk = new MemoryDisk();
    const made = await ensureClusterCertificates(disk, names);
    const apiserver = [...names.apiserver, 'laptop', '192.0.2.7', '2001:db8::7'];
    const renewed = await ensureClusterCertificates(disk, { ...names, apiserver });
    expect({ ...renewed, apiserver: undefined }).toEqual({ ...made, apiserver: undefined });
    for (const name of apiserver) expect(await connectsTo(name, renewed)).toBe(true);
    await expect(connectsTo('192.0.2.8', renewed)).rejects.toMatchObject({ code: 'ERR_TLS_CERT_ALTNAME_INVALID' });
    // A machine that has lost an address needs nothing.
    expect(await ensureClusterCertificates(disk, names)).toEqual(renewed);
  });
});

/** Does a client that calls the API server by this name, on another machine, take it for the API server? */
async function connectsTo(name: string, { apiserver, authority }: ClusterCertificates): Promise<boolean> {
  const server = createServer({ cert: apiserver.certificate, key: apiserver.key }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const socket = connect({
    host: '127.0.0.1',
    port,
    ca: authority.certificate,
    checkServerIdentity: (_host, certificate) => checkServerIdentity(name, certificate),
  });
  try {
    await once(socket, 'secureConnect');
    return socket.authorized;
  } finally {
    socket.destroy();
    server.close();
  }
}
