import { createPrivateKey, createPublicKey } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import { ClusterTrustBundle, keyOf, Pod, PodCertificateRequest, type Volume } from '@orrery/api/objects';
import { formatTime } from '@orrery/runtime';
import { volumeCluster } from './volume-cluster.ts';
import { named, podWith } from './volume-objects.ts';

const { cluster, create, merge, running, told } = volumeCluster({
  https: true,
  version: '1.36',
  featureGates: { ClusterTrustBundle: true, ClusterTrustBundleProjection: true, PodCertificateRequest: true },
  settings: { apiserver: { runtimeConfig: ['api/beta=true'] } },
});
const signerName = 'example.com/pods';

async function projectedFile(name: string, file: string): Promise<string> {
  const path = `pods/${(await running(name))?.metadata.uid}/volumes/kubernetes.io~projected/data/${file}`;
  return new TextDecoder().decode(await cluster().nodeDisk('node-1', 'volumes').readFile(path));
}

describe('sources of volumes on a simulated node', () => {
  it.each<[string, Omit<Volume, 'name'>]>([
    ['nfs', { nfs: { server: 'files.invalid', path: '/export' } }],
    ['image', { image: { reference: 'model:1', pullPolicy: 'Always' } }],
    ['socket', { hostPath: { path: '/run/some.sock', type: 'Socket' } }],
  ])('let a pod with %s run', async (name, source) => {
    await create(Pod, podWith(name, source, {}, { imagePullPolicy: 'Always' }));
    await running(name);
  });

  it.each<[string, Omit<Volume, 'name'>, string]>([
    ['medium', { emptyDir: { medium: 'Tape' } }, 'unknown storage medium "Tape"'],
    ['pages', { emptyDir: { medium: 'HugePages' } }, 'medium HugePages: hugePages storage requested'],
    [
      'key',
      { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'a', path: 'a' }] } },
      'configmap references non-existent config key: a',
    ],
    ['git', { gitRepo: { repository: 'none' } }, 'no volume plugin matched'],
  ])('name what is wrong with %s', async (name, source, cause) => {
    await create(Pod, podWith(name, source));
    await told(name, `FailedMount MountVolume.SetUp failed for volume "data" : ${cause}`);
  });

  it('show a new label at once', async () => {
    const items = [{ path: 'labels', fieldRef: { fieldPath: 'metadata.labels' } }];
    await create(Pod, podWith('labels', { projected: { sources: [{ downwardAPI: { items } }] } }));
    await running('labels');
    await merge(Pod, named('labels'), { metadata: { labels: { a: 'b' } } });
    await cluster().time.advance('1s');
    expect(await projectedFile('labels', 'labels')).toBe('a="b"');
  });

  it('hold each certificate of the chosen trust bundles once', async () => {
    const trustBundle = cluster().certificates.authority.certificate;
    await create(
      Pod,
      podWith('trust', {
        projected: { sources: [{ clusterTrustBundle: { signerName, labelSelector: {}, path: 'ca' } }] },
      }),
    );
    await told('trust', 'matched zero ClusterTrustBundles');
    for (const name of ['a', 'b'])
      await create(ClusterTrustBundle, {
        metadata: { name: `example.com:pods:${name}` },
        spec: { signerName, trustBundle },
      });
    expect((await projectedFile('trust', 'ca')).trim()).toBe(trustBundle.trim());
  });

  it.each(['ED25519', 'ECDSAP256'])('have a key of the type %s certified, and renewed in time', async (keyType) => {
    const name = keyType.toLowerCase();
    await create(
      Pod,
      podWith(name, {
        projected: {
          sources: [{ podCertificate: { signerName, keyType, keyPath: 'key', certificateChainPath: 'chain' } }],
        },
      }),
    );
    const isOpen = ({ spec, status }: PodCertificateRequest) => spec.podName === name && !status.conditions;
    for (const certificateChain of ['first', 'second']) {
      const request = (await cluster().waitForAll(PodCertificateRequest, (all) => all.some(isOpen))).find(
        isOpen,
      ) as PodCertificateRequest;
      const now = formatTime(cluster().time.now());
      const conditions = [{ type: 'Issued', status: 'True', reason: 'Signed', message: '', lastTransitionTime: now }];
      await merge(PodCertificateRequest, keyOf(request), {
        status: { conditions, certificateChain, beginRefreshAt: now },
      });
      await cluster().time.advance('61s');
      expect(await projectedFile(name, 'chain')).toBe(certificateChain);
      const publicKey = createPublicKey(createPrivateKey(await projectedFile(name, 'key'))).export({
        type: 'spki',
        format: 'der',
      });
      expect(Buffer.from(request.spec.stubPKCS10Request, 'base64').includes(publicKey)).toBe(true);
    }
  });
});
