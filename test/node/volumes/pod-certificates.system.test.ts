import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connect, createServer } from 'node:tls';
import { beforeAll, describe, expect, it } from '@jest/globals';
import {
  ClusterTrustBundle,
  keyOf,
  Pod,
  type PodCertificateProjection,
  PodCertificateRequest,
  type VolumeProjection,
} from '@orrery/api/objects';
import { CertificateAuthority, readSigningRequest } from '@orrery/certificates';
import { formatTime } from '@orrery/runtime';
import { volumeCluster } from './volume-cluster.ts';
import { podWith } from './volume-objects.ts';

// TLS checks certificates against the real time.
const { cluster, create, merge, running, told } = volumeCluster({
  version: '1.37',
  startTime: formatTime(Date.now() - 1_800_000),
});
const signerName = 'example.com/pods';
let authority: CertificateAuthority;
beforeAll(async () => {
  authority = await CertificateAuthority.create('pods');
  const spec = { signerName, trustBundle: authority.keyPair.certificate };
  await create(ClusterTrustBundle, { metadata: { name: 'example.com:pods:ca' }, spec });
});

const projecting = (name: string, sources: VolumeProjection[]) =>
  create(Pod, podWith(name, { projected: { sources } }));

function certified(name: string, more: Partial<PodCertificateProjection> = {}) {
  return projecting(name, [
    { podCertificate: { signerName, keyType: 'ECDSAP256', credentialBundlePath: 'bundle', ...more } },
    { clusterTrustBundle: { signerName, labelSelector: {}, path: 'ca' } },
  ]);
}

async function fileOf(name: string, file: string): Promise<string> {
  const path = `pods/${(await running(name))?.metadata.uid}/volumes/kubernetes.io~projected/data/${file}`;
  return new TextDecoder().decode(await cluster().nodeDisk('node-1', 'volumes').readFile(path));
}

async function openRequest(name: string): Promise<PodCertificateRequest> {
  const isOpen = ({ spec, status }: PodCertificateRequest) => spec.podName === name && !status.conditions;
  return (await cluster().waitForAll(PodCertificateRequest, (all) => all.some(isOpen))).find(
    isOpen,
  ) as PodCertificateRequest;
}

function conclude(request: PodCertificateRequest, type: string, status: object = {}) {
  const conditions = [
    { type, status: 'True', reason: type, message: '', lastTransitionTime: formatTime(cluster().time.now()) },
  ];
  return merge(PodCertificateRequest, keyOf(request), { status: { ...status, conditions } });
}

/** A signer that grants the longest lifetime, and the DNS name of an annotation. */
async function issue(name: string): Promise<void> {
  const request = await openRequest(name);
  const { stubPKCS10Request, maxExpirationSeconds = 0, unverifiedUserAnnotations } = request.spec;
  const stub = await readSigningRequest(
    btoa(`-----BEGIN CERTIFICATE REQUEST-----\n${stubPKCS10Request}\n-----END CERTIFICATE REQUEST-----`),
  );
  const notBefore = cluster().time.now();
  const notAfter = notBefore + maxExpirationSeconds * 1000;
  const certificateChain = await authority.sign(
    { ...stub, dnsNames: [unverifiedUserAnnotations?.['example.com/name'] ?? name] },
    { notBefore, notAfter, keyUsages: ['digitalSignature'], extendedKeyUsages: [] },
  );
  await conclude(request, 'Issued', {
    certificateChain,
    notBefore: formatTime(notBefore),
    notAfter: formatTime(notAfter),
    beginRefreshAt: formatTime(notBefore + 600_000),
  });
}

async function tlsOptionsOf(name: string) {
  const bundle = await fileOf(name, 'bundle');
  return { key: bundle, cert: bundle, ca: await fileOf(name, 'ca') };
}

describe('pod certificates on 1.37', () => {
  beforeAll(async () => {
    await certified('server');
    await certified('client', {
      keyType: 'ED25519',
      maxExpirationSeconds: 3600,
      userAnnotations: { 'example.com/name': 'custom' },
    });
    for (const name of ['server', 'client']) await issue(name);
  });

  it('work for mTLS', async () => {
    const server = createServer({ ...(await tlsOptionsOf('server')), requestCert: true }, (socket) =>
      socket.end(socket.getPeerCertificate().subjectaltname ?? ''),
    );
    await once(server.listen(0, '127.0.0.1').unref(), 'listening');
    const { port } = server.address() as AddressInfo;
    const client = connect({ ...(await tlsOptionsOf('client')), host: '127.0.0.1', port, servername: 'server' });
    expect((await client.toArray()).join('')).toBe('DNS:custom');
    server.close();
  });

  it.each([
    ['server', 24],
    ['client', 1],
  ])('last for the %s %d hours', async (name, hours) => {
    const { validFrom, validTo } = new X509Certificate(await fileOf(name, 'bundle'));
    expect(Date.parse(validTo) - Date.parse(validFrom)).toBe(hours * 3_600_000);
  });

  it.each([
    [3599, '>= 3600'],
    [7_862_401, '<= 7862400'],
  ])('cannot last %d seconds', async (maxExpirationSeconds, bound) => {
    await expect(certified('invalid', { maxExpirationSeconds })).rejects.toThrow(
      `if provided, maxExpirationSeconds must be ${bound}`,
    );
  });

  it('are refreshed or reported as late, and a denial outlasts its request', async () => {
    await certified('denied');
    await conclude(await openRequest('denied'), 'Denied');
    await told('denied', 'Denied PodCertificateRequest was permanently denied');
    const before = await fileOf('server', 'bundle');
    await cluster().time.advance('10m');
    await issue('server');
    await cluster().time.advance('10m');
    expect(await fileOf('server', 'bundle')).not.toBe(before);
    await told('client', 'CertificateOverdueForRefresh');
    await cluster().waitForAll(PodCertificateRequest, (all) => all.every(({ spec }) => spec.podName !== 'denied'));
  });
});

describe('trust bundles on 1.37', () => {
  it('are mounted by name and by selector, over a hundred at once', async () => {
    const many = 'example.com/many';
    const roots = await Promise.all(
      Array.from(
        { length: 102 },
        async (_, i) => `${(await CertificateAuthority.create(`root-${i}`)).keyPair.certificate}\n`,
      ),
    );
    for (const [i, trustBundle] of roots.entries()) {
      const metadata = { name: `example.com:many:${i}`, labels: { live: String(i > 0) } };
      await create(ClusterTrustBundle, { metadata, spec: { signerName: many, trustBundle } });
    }
    await projecting('many', [
      ...roots.map((_, i) => ({ clusterTrustBundle: { name: `example.com:many:${i}`, path: `root-${i}` } })),
      { clusterTrustBundle: { signerName: many, labelSelector: { matchLabels: { live: 'true' } }, path: 'live' } },
    ]);
    expect(await fileOf('many', 'root-101')).toBe(roots[101]);
    expect(await fileOf('many', 'live')).toBe(roots.slice(1).sort().join(''));
  });

  it.each([
    ['name', { name: 'none' }],
    ['selector', { signerName, labelSelector: { matchLabels: { no: 'match' } } }],
    ['signer', { signerName }],
  ])('that a %s does not find are empty if optional, and else hold the pod back', async (name, source) => {
    await projecting(`optional-${name}`, [{ clusterTrustBundle: { ...source, optional: true, path: 'ca' } }]);
    expect(await fileOf(`optional-${name}`, 'ca')).toBe('');
    await projecting(name, [{ clusterTrustBundle: { ...source, path: 'ca' } }]);
    await told(name, 'FailedMount');
  });
});
