import { X509Certificate } from 'node:crypto';
import { expect, it } from '@jest/globals';
import { ensureClusterCertificates } from '@orrery/cluster';
import { MemoryDisk } from '@orrery/runtime';

it('clients of storage’s etcd API have an authority of their own: no certificate of the cluster opens it', async () => {
  const names = { apiserver: ['localhost'], nodes: {}, etcd: ['localhost'] };
  const { authority, admin, etcd } = await ensureClusterCertificates(new MemoryDisk(), names);
  const isFrom = (client: string, signer = '') =>
    new X509Certificate(client).verify(new X509Certificate(signer).publicKey);
  expect(isFrom(etcd?.client.certificate ?? '', etcd?.authority.certificate)).toBe(true);
  expect(isFrom(admin.certificate, authority.certificate)).toBe(true);
  expect(isFrom(admin.certificate, etcd?.authority.certificate)).toBe(false);
});
