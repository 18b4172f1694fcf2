/** @needs linux */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { Agent, get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { Node, Pod } from '@orrery/api/objects';
import { CertificateAuthority } from '@orrery/certificates';
import { startCluster } from '@orrery/testing';
import { eventually } from '../support/eventually.ts';

const folder = mkdtempSync(join(tmpdir(), 'kubelet-credentials-'));
afterAll(() => rmSync(folder, { recursive: true }));

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text, { mode: 0o700 });
  return join(folder, name);
}

it("a credential provider gets a pod's token, and its image is only for that ServiceAccount", async () => {
  const apiVersion = 'credentialprovider.kubelet.k8s.io/v1';
  const auth = { 'registry.example': { username: 'me', password: 'word' } };
  const response = JSON.stringify({ kind: 'CredentialProviderResponse', apiVersion, cacheKeyType: 'Global', auth });
  write('provider', `#!/bin/sh\nread -r request; echo "$request" >>"$0.requests"; echo '${response}'`);
  const tokenAttributes = {
    serviceAccountTokenAudience: 'registry',
    cacheType: 'ServiceAccount',
    requireServiceAccount: true,
    requiredServiceAccountAnnotationKeys: ['role'],
  };
  const providers = [
    { name: 'provider', apiVersion, matchImages: ['registry.example'], defaultCacheDuration: '1h', tokenAttributes },
  ];
  const imageCredentialProviderConfig = write(
    'providers.json',
    JSON.stringify({ kind: 'CredentialProviderConfig', providers }),
  );
  const configuration = { imageCredentialProviderConfig, imageCredentialProviderBinDir: folder };
  await using cluster = await startCluster({ time: 'real', settings: { kubelet: { configuration } } });
  const rbac = 'apiVersion: rbac.authorization.k8s.io/v1';
  for (const manifest of [
    `{apiVersion: v1, kind: ServiceAccount, metadata: {name: puller, annotations: {role: reader, other: hidden}}}`,
    `{${rbac}, kind: ClusterRole, metadata: {name: audience}, rules: [{apiGroups: [''], resources: [registry], verbs: [request-serviceaccounts-token-audience]}]}`,
    `{${rbac}, kind: ClusterRoleBinding, metadata: {name: audience}, roleRef: {kind: ClusterRole, name: audience}, subjects: [{kind: Group, name: 'system:nodes'}]}`,
  ])
    await cluster.apply(manifest);
  const run = async (name: string, serviceAccountName: string, imagePullPolicy: 'Always' | 'Never') => {
    const key = { namespace: 'default', name };
    const containers = [{ name: 'main', image: 'registry.example/app:1', imagePullPolicy }];
    await cluster.api.create(Pod, { metadata: key, spec: { serviceAccountName, containers } });
    const outcomeOf = (pod?: Pod) =>
      pod?.status.phase === 'Running' ? 'Running' : pod?.status.containerStatuses?.[0]?.state?.waiting?.reason;
    return outcomeOf(await cluster.waitFor(Pod, key, (pod) => /Running|Err/.test(outcomeOf(pod) ?? '')));
  };
  expect(await run('first', 'puller', 'Always')).toBe('Running');
  expect(await run('second', 'puller', 'Never')).toBe('Running');
  expect(await run('stranger', 'default', 'Never')).toBe('ErrImageNeverPull');
  const { serviceAccountToken, serviceAccountAnnotations } = JSON.parse(
    readFileSync(join(folder, 'provider.requests'), 'utf8'),
  );
  expect(serviceAccountAnnotations).toEqual({ role: 'reader' });
  expect(JSON.parse(Buffer.from(serviceAccountToken.split('.')[1], 'base64url').toString())).toMatchObject({
    aud: ['registry'],
    'kubernetes.io': { pod: { name: 'first' }, serviceaccount: { name: 'puller' } },
  });
});

it('the kubelet serves the certificate and trusts the client CA of its files, and reloads them', async () => {
  const rotate = async () => {
    const authority = await CertificateAuthority.create('own');
    const [server, client] = await Promise.all([
      authority.issue({ commonName: 'kubelet', names: ['127.0.0.1'] }),
      authority.issue({ commonName: 'jane', organizations: ['system:masters'] }),
    ]);
    const files = {
      tlsCertFile: write('tls.crt', server.certificate),
      tlsPrivateKeyFile: write('tls.key', server.key),
      authentication: { x509: { clientCAFile: write('ca.crt', authority.keyPair.certificate) } },
    };
    return {
      files,
      agent: new Agent({ ca: authority.keyPair.certificate, cert: client.certificate, key: client.key }),
    };
  };
  const first = await rotate();
  await using cluster = await startCluster({ https: true, settings: { kubelet: { configuration: first.files } } });
  const node = await cluster.waitFor(
    Node,
    { namespace: '', name: 'node-1' },
    (one) => !!one?.status.daemonEndpoints?.kubeletEndpoint?.Port,
  );
  const statusFor = async (agent: Agent) => {
    const [response] = await once(
      get({ host: '127.0.0.1', port: node?.status.daemonEndpoints?.kubeletEndpoint?.Port, path: '/pods', agent }),
      'response',
    );
    return response.resume().statusCode;
  };
  expect(await statusFor(first.agent)).toBe(200);
  const second = await rotate();
  await eventually(cluster, async () => (await statusFor(second.agent).catch(() => 0)) === 200);
  await expect(statusFor(new Agent(first.agent.options))).rejects.toThrow('certificate');
});
