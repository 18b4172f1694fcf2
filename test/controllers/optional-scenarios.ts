import {
  ClusterTrustBundle,
  Pod,
  PodCertificateRequest,
  PodGroup,
  Secret,
  StorageVersion,
  StorageVersionMigration,
} from '@orrery/api';
import { newStubRequest } from '@orrery/certificates';
import { allApis } from '../support/all-apis.ts';
import { Certificate, createCertManagerPod, defineCertManager, Issuer } from '../support/cert-manager.fixture.ts';
import { secretCreator, secretUser } from '../support/secrets.fixture.ts';
import { type ControllerScenario, key } from './controller-scenario.ts';

/** A cluster that serves the resources of a feature gate. */
const withGate = (name: string) => ({ ...allApis, featureGates: { [name]: true } });
const { request: stubPKCS10Request } = await newStubRequest('ED25519');

/** Of the controllers that are off by default. */
export const optionalScenarios: Readonly<Record<string, ControllerScenario>> = {
  'kube-apiserver-serving-clustertrustbundle-publisher-controller': {
    cluster: withGate('ClusterTrustBundle'),
    given: (api, { certificates }) =>
      api.create(ClusterTrustBundle, {
        metadata: { name: 'kubernetes.io:kube-apiserver-serving:old' },
        spec: { signerName: 'kubernetes.io/kube-apiserver-serving', trustBundle: certificates.authority.certificate },
      }),
    outcome: async (api) => [
      (await api.list(ClusterTrustBundle)).items.map(({ metadata }) => /:[0-9a-f]{24}$/.test(metadata.name)),
      [true],
    ],
  },
  'podcertificaterequest-cleaner-controller': {
    cluster: withGate('PodCertificateRequest'),
    given: async (api) => {
      const holder = {
        podName: 'a',
        podUID: 'a',
        serviceAccountName: 'b',
        serviceAccountUID: 'b',
        nodeName: 'c',
        nodeUID: 'c',
      };
      await api.create(PodCertificateRequest, {
        metadata: key,
        spec: { ...holder, signerName: 'example.com/pods', stubPKCS10Request },
      });
    },
    lifetime: '16m',
    outcome: async (api) => [(await api.list(PodCertificateRequest)).items, []],
  },
  'podgroup-protection-controller': {
    cluster: allApis,
    given: async (api) => {
      const metadata = { ...key, finalizers: ['scheduling.k8s.io/podgroup-protection'] };
      await api.create(PodGroup, { metadata, spec: { schedulingPolicy: { basic: {} } } });
      await api.delete(PodGroup, key);
    },
    outcome: async (api) => [await api.get(PodGroup, key), undefined],
  },
  'simulated-certificate-controller': {
    given: async (api, running) => {
      await defineCertManager(running);
      await createCertManagerPod(running);
      await api.create(Issuer, { metadata: key, spec: { selfSigned: {} } });
      await api.create(Certificate, {
        metadata: key,
        spec: { secretName: 'tls', commonName: 'hello', issuerRef: { name: key.name } },
      });
    },
    outcome: async (api) => [
      (await api.get(Certificate, key))?.status,
      { revision: 1, conditions: [{ type: 'Ready', status: 'True' }] },
    ],
  },
  'simulated-secret-controller': {
    cluster: { services: undefined },
    given: async (api) => {
      await api.create(Pod, await secretCreator(api, 'operator', { args: ['--secret-name=tls'] }));
      await api.create(Pod, secretUser('first', 'tls', 'tls.crt'));
      await api.create(Pod, secretUser('second', 'tls', 'tls.key'));
    },
    lifetime: '10s',
    outcome: async (api) => [
      Object.keys((await api.get(Secret, { ...key, name: 'tls' }))?.data ?? {}).sort(),
      ['tls.crt', 'tls.key'],
    ],
  },
  // No objects: without an old key or version, their rewriting is no change that a next life could see.
  'storage-version-migrator-controller': {
    cluster: withGate('StorageVersionMigrator'),
    given: (api) =>
      api.create(StorageVersionMigration, {
        metadata: { name: 'secrets' },
        spec: { resource: { group: '', resource: 'secrets' } },
      }),
    outcome: async (api) => [
      (await api.list(StorageVersionMigration)).items[0]?.status.conditions?.at(-1),
      { type: 'Succeeded', status: 'True' },
    ],
  },
  'storageversion-garbage-collector-controller': {
    cluster: { settings: allApis.settings },
    given: async (api) => {
      const version = await api.create(StorageVersion, { metadata: { name: 'core.pods' }, spec: {} });
      const storageVersions = [{ apiServerID: 'gone', encodingVersion: 'v1', decodableVersions: ['v1'] }];
      await api.updateStatus(StorageVersion, { ...version, status: { storageVersions, commonEncodingVersion: 'v1' } });
    },
    outcome: async (api) => [(await api.list(StorageVersion)).items, []],
  },
};
