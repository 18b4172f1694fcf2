import { createPublicKey, verify, type webcrypto } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ConfigMap } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { eventually } from '../../support/eventually.ts';
import { exchange } from '../../support/https-exchange.ts';
import { startQuietCluster } from '../../support/quiet-cluster.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import { type ReadObject, TestNamespace } from '../../support/test-namespace.ts';

const mountPath = '/var/run/secrets/kubernetes.io/serviceaccount';

describe('service accounts', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startQuietCluster({ https: true });
  });
  afterAll(() => cluster.close());

  const requestsIn = (namespace: TestNamespace, resource: string) =>
    new ResourceRequests(cluster, namespace.path(resource));
  const https = (path: string) => exchange({ port: cluster.apiPort ?? 0, certificates: cluster.certificates }, path);
  const review = async (token: string): Promise<ReadObject> => {
    const reviews = new ResourceRequests(cluster, '/apis/authentication.k8s.io/v1/tokenreviews');
    return (await reviews.create({ spec: { token } })).status;
  };

  /** Runs one container to its end, and answers what it has printed. */
  const outputOf = async (namespace: TestNamespace, name: string, spec: object, command: string[], mounts?: object) => {
    const pods = requestsIn(namespace, 'pods');
    await pods.create({
      metadata: { name },
      spec: { restartPolicy: 'Never', containers: [{ name: 'reader', image: 'busybox', command, ...mounts }], ...spec },
    });
    await eventually(cluster, async () => (await pods.get(name)).status.phase === 'Succeeded');
    return (await https(namespace.path(`pods/${name}/log`))).text;
  };

  it('produce one watch event each for creation, patch and deletion', async () => {
    const namespace = await TestNamespace.create(cluster, 'account-lifecycle');
    const accounts = requestsIn(namespace, 'serviceaccounts');
    const everywhere = new ResourceRequests(cluster, '/api/v1/serviceaccounts');
    const label = 'labelSelector=team=release';
    const name = 'deployer';
    const { metadata } = await accounts.list(label);
    const created = await accounts.create({ metadata: { name, labels: { team: 'release' } } });
    expect((await accounts.get(name)).metadata.uid).toBe(created.metadata.uid);
    await accounts.strategicPatch(name, { automountServiceAccountToken: false });
    expect((await everywhere.list(label)).items).toMatchObject([
      { metadata: { name, namespace: namespace.name }, automountServiceAccountToken: false },
    ]);
    await accounts.deleteCollection('');
    const events = await accounts.watchedSince(metadata.resourceVersion, 3, label);
    expect(events.map(({ type }) => type)).toEqual(['ADDED', 'MODIFIED', 'DELETED']);
  });

  it('let a PUT turn automountServiceAccountToken on', async () => {
    const accounts = requestsIn(await TestNamespace.create(cluster, 'account-update'), 'serviceaccounts');
    const created = await accounts.create({ metadata: { name: 'builder' }, automountServiceAccountToken: false });
    expect(created.automountServiceAccountToken).toBe(false);
    const updated = await accounts.update('builder', (account) => {
      account.automountServiceAccountToken = true;
    });
    expect(updated.automountServiceAccountToken).toBe(true);
  });

  it('get the ConfigMap with the cluster CA back after it is deleted or emptied', async () => {
    const namespace = await TestNamespace.create(cluster, 'root-ca');
    const configMaps = requestsIn(namespace, 'configmaps');
    const key = { namespace: namespace.name, name: 'kube-root-ca.crt' };
    const first = await cluster.waitFor(ConfigMap, key, (configMap) => configMap !== undefined);
    await configMaps.delete(key.name, { gracePeriodSeconds: 0 });
    const isNew = (configMap?: ConfigMap) => configMap !== undefined && configMap.metadata.uid !== first?.metadata.uid;
    await cluster.waitFor(ConfigMap, key, isNew);
    await configMaps.replace(key.name, { metadata: { name: key.name }, data: { 'ca.crt': '' } });
    const { certificate } = cluster.certificates.authority;
    await cluster.waitFor(ConfigMap, key, (configMap) => configMap?.data?.['ca.crt'] === certificate);
  });

  it('decide whether a token is mounted only where the pod does not say', async () => {
    const namespace = await TestNamespace.create(cluster, 'automount');
    const accounts = requestsIn(namespace, 'serviceaccounts');
    await accounts.create({ metadata: { name: 'operator' }, automountServiceAccountToken: true });
    await accounts.create({ metadata: { name: 'sandbox' }, automountServiceAccountToken: false });
    const mounts = async (serviceAccountName: string, automountServiceAccountToken?: boolean) => {
      const spec = { serviceAccountName, automountServiceAccountToken, restartPolicy: 'Never' };
      const pod = await requestsIn(namespace, 'pods').create({
        metadata: { generateName: 'client-' },
        spec: { ...spec, containers: [{ name: 'client', image: 'busybox' }] },
      });
      const [{ volumeMounts = [] }] = pod.spec.containers;
      return volumeMounts.some((mount: { mountPath: string }) => mount.mountPath === mountPath);
    };
    expect([await mounts('default'), await mounts('operator'), await mounts('sandbox')]).toEqual([true, true, false]);
    for (const account of ['default', 'operator', 'sandbox']) {
      expect([await mounts(account, true), await mounts(account, false)]).toEqual([true, false]);
    }
  });

  it('are the user that a token from their /token subresource authenticates as', async () => {
    const namespace = await TestNamespace.create(cluster, 'token-review');
    const accounts = requestsIn(namespace, 'serviceaccounts');
    await accounts.create({ metadata: { name: 'auditor' }, automountServiceAccountToken: false });
    const { status } = await requestsIn(namespace, 'serviceaccounts/auditor/token').create({
      spec: { audiences: [], expirationSeconds: 5400 },
    });
    expect(await review(status.token)).toMatchObject({
      authenticated: true,
      user: { username: `system:serviceaccount:${namespace.name}:auditor` },
    });
  });

  it('give a container its namespace, the cluster CA and a token with their user and groups', async () => {
    const namespace = await TestNamespace.create(cluster, 'mounted-token');
    const accounts = requestsIn(namespace, 'serviceaccounts');
    await accounts.create({ metadata: { name: 'reporter' } });
    const spec = { serviceAccountName: 'reporter' };
    const read = (file: string) => outputOf(namespace, `reads-${file}`, spec, ['cat', `${mountPath}/${file}`]);
    expect(await read('namespace')).toBe(namespace.name);
    expect((await read('ca.crt')).trim()).toBe(cluster.certificates.authority.certificate.trim());
    const { authenticated, user, error } = await review(await read('token'));
    expect({ authenticated, error }).toEqual({ authenticated: true, error: undefined });
    expect(user.username).toBe(`system:serviceaccount:${namespace.name}:reporter`);
    expect(user.groups).toEqual(
      expect.arrayContaining([
        'system:authenticated',
        'system:serviceaccounts',
        `system:serviceaccounts:${namespace.name}`,
      ]),
    );
  });

  const projectedToken = (serviceAccountToken: object) => ({
    volumes: [{ name: 'identity', projected: { sources: [{ serviceAccountToken }] } }],
  });
  const tokenMount = { volumeMounts: [{ name: 'identity', mountPath: '/identity', readOnly: true }] };

  it('appear as a JWT at the path that a projected volume names', async () => {
    const namespace = await TestNamespace.create(cluster, 'projected-token');
    const spec = projectedToken({ path: 'jwt', expirationSeconds: 5400 });
    const output = await outputOf(namespace, 'uploader', spec, ['cat', '/identity/jwt'], tokenMount);
    expect(output).toMatch(/^eyJ[\w-]+(\.[\w-]+){2}$/);
  });

  it('have tokens that verify against the published issuer, algorithm and key', async () => {
    const namespace = await TestNamespace.create(cluster, 'oidc');
    const spec = projectedToken({ path: 'jwt', expirationSeconds: 900, audience: 'vault.shop.example' });
    const token = await outputOf(namespace, 'vault-client', spec, ['cat', '/identity/jwt'], tokenMount);
    const { body: configuration } = await https('/.well-known/openid-configuration');
    const keys = await https(new URL(configuration.jwks_uri).pathname);
    expect(keys.headers['content-type']).toBe('application/jwk-set+json');

    const [head = '', body = '', signature = ''] = token.split('.');
    const [header, claims] = [head, body].map((part) => JSON.parse(Buffer.from(part, 'base64url').toString('utf8')));
    expect(claims).toMatchObject({ iss: configuration.issuer, aud: ['vault.shop.example'] });
    expect(configuration.id_token_signing_alg_values_supported).toContain(header.alg);
    const published = (JSON.parse(keys.text).keys as (webcrypto.JsonWebKey & { kid: string })[]).find(
      ({ kid }) => kid === header.kid,
    );
    const key = createPublicKey({ key: published ?? {}, format: 'jwk' });
    const signed = Buffer.from(`${head}.${body}`);
    const check = { key, dsaEncoding: 'ieee-p1363' as const };
    expect(verify('sha256', signed, check, Buffer.from(signature, 'base64url'))).toBe(true);
  });
});
