import { createPrivateKey, X509Certificate } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import { CertificateAuthority, createSigningRequest } from './certificate-authority.driver.ts';
import { laterCopy } from './certificate-life.ts';
import { generatePrivateKey, signOrder } from './ordered-certificate.driver.ts';
import { readSigningRequest } from './signing-request.ts';
import { x509Library } from './x509-library.ts';

const clockAt = (time: string) => ({ now: () => Date.parse(time), monotonic: () => 0 });

function expectIssuedBy(certificate: string, authority: string): void {
  const [leaf, ca] = [new X509Certificate(certificate), new X509Certificate(authority)];
  expect([ca.ca, leaf.checkIssued(ca), leaf.verify(ca.publicKey)]).toEqual([true, true, true]);
}

describe('a certificate of the CA, as OpenSSL reads it', () => {
  it('has its subject, names, usages and key', async () => {
    const authority = await CertificateAuthority.create('kubernetes');
    const names = ['localhost', '10.96.0.1', '::1', 'fd00::', 'fd00:10::a:1', '::ffff:10.0.0.1', 'n'.repeat(300)];
    const { certificate, key } = await authority.issue({ commonName: '#é', organizations: ['a:b', 'c'], names });

    const read = new X509Certificate(certificate);
    expectIssuedBy(certificate, authority.keyPair.certificate);
    expect(read.toLegacyObject().subject).toEqual({ CN: '#é', O: ['a:b', 'c'] });
    expect(read.subjectAltName?.split(', ')).toEqual([
      'DNS:localhost',
      'IP Address:10.96.0.1',
      'IP Address:0:0:0:0:0:0:0:1',
      'IP Address:FD00:0:0:0:0:0:0:0',
      'IP Address:FD00:10:0:0:0:0:A:1',
      'IP Address:0:0:0:0:0:FFFF:A00:1',
      `DNS:${'n'.repeat(300)}`,
    ]);
    expect([read.ca, read.keyUsage, read.checkPrivateKey(createPrivateKey(key))]).toEqual([
      false,
      ['1.3.6.1.5.5.7.3.1'],
      true,
    ]);
  });

  it('stays valid under the renewed CA, also after 2049', async () => {
    const authority = await CertificateAuthority.create('kubernetes', clockAt('2045-01-02T03:04:05.678Z'));
    const { certificate } = await authority.issue({ commonName: 'admin' });
    const renewed = await CertificateAuthority.load(authority.keyPair, clockAt('2052-01-01T00:00:00Z')).renewed();

    expectIssuedBy(certificate, renewed.keyPair.certificate);
    const { validFrom, validTo } = new X509Certificate(renewed.keyPair.certificate);
    expect([validFrom, validTo]).toEqual(['Jan  1 03:04:05 2045 GMT', 'Dec 29 00:00:00 2061 GMT']);
  });

  it('has the extensions that the X.509 library writes, under an RSA CA that the library made', async () => {
    const validity = { notBefore: 0, notAfter: Date.parse('2040-01-01T00:00:00Z') };
    const noNames = { dnsNames: [], emailAddresses: [], ipAddresses: [], uris: [] };
    const caKey = await generatePrivateKey({ algorithm: 'RSA', size: 1024 });
    const caOrder = { ...validity, ...noNames, subject: [{ type: '2.5.4.3', value: 'ca' }], extendedKeyUsages: [] };
    const ca = {
      certificate: await signOrder({ ...caOrder, keyUsages: ['keyCertSign'], isCa: true }, caKey),
      key: caKey.export({ format: 'pem', type: 'pkcs8' }).toString(),
    };
    const { key, request } = await createSigningRequest({ commonName: 'web', names: ['web.example', 'fd00::1'] });
    const asked = { ...(await readSigningRequest(request)), emailAddresses: ['a@example.com'], uris: ['spiffe://a/b'] };
    const terms = {
      ...validity,
      keyUsages: ['keyAgreement', 'decipherOnly'],
      extendedKeyUsages: ['1.3.6.1.4.1.311.10.3.3'],
    } as const;

    const ours = await CertificateAuthority.load(ca).sign(asked, terms);
    const theirs = await signOrder({ ...asked, ...terms, isCa: false }, createPrivateKey(key), ca);

    const x509 = await x509Library();
    const extensionsOf = (certificate: string) =>
      new x509.X509Certificate(certificate).extensions
        .filter((extension) => !(extension instanceof x509.SubjectKeyIdentifierExtension))
        .map((extension) => extension.toString('hex'));
    expectIssuedBy(ours, ca.certificate);
    expect(extensionsOf(ours)).toEqual(extensionsOf(theirs));
  });
});

it('only a renewal of a CA counts as its later copy', async () => {
  const authority = await CertificateAuthority.create('kubernetes', clockAt('2030-01-01T00:00:00Z'));
  const later = clockAt('2037-01-01T00:00:00Z');
  const [old = '', renewed = '', foreign = ''] = [
    authority,
    await CertificateAuthority.load(authority.keyPair, later).renewed(),
    await CertificateAuthority.create('kubernetes', later),
  ].map(({ keyPair }) => keyPair.certificate);

  expect([laterCopy(old, renewed), laterCopy(renewed, old)]).toEqual([renewed, renewed]);
  for (const other of [foreign, renewed + foreign, 'text', undefined]) expect(laterCopy(old, other)).toBe(old);
});
