import { createPrivateKey, generateKeyPairSync, X509Certificate } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import { CertificateAuthority } from '@orrery/certificates';
import { parse } from 'yaml';
import { kubeconfig } from './kubeconfig.ts';

function userIn(config: string): { certificate: string; key: string } {
  const [{ user }] = parse(config).users;
  const text = (data: string): string => Buffer.from(data, 'base64').toString('utf8');
  return { certificate: text(user['client-certificate-data']), key: text(user['client-key-data']) };
}
const facts = { cluster: 'c', server: 'https://127.0.0.1:6443', certificateAuthority: 'authority', user: 'admin' };

describe('kubeconfig', () => {
  it('has an EC key in the form that every client reads, also where it is stored as PKCS #8', async () => {
    const authority = await CertificateAuthority.create('kubernetes');
    const admin = await authority.issue({ commonName: 'admin' });
    expect(admin.key).toMatch(/^-----BEGIN PRIVATE KEY-----/);
    const { certificate, key } = userIn(kubeconfig({ ...facts, ...admin }));
    expect(key).toMatch(/^-----BEGIN EC PRIVATE KEY-----\n/);
    expect(new X509Certificate(certificate).checkPrivateKey(createPrivateKey(key))).toBe(true);
  });

  it('leaves other keys as they are', () => {
    const { privateKey } = generateKeyPairSync('ed25519');
    const key = privateKey.export({ format: 'pem', type: 'pkcs8' }).toString();
    expect(userIn(kubeconfig({ ...facts, certificate: 'certificate', key })).key).toBe(key);
  });
});
